using System.Text.Json;
using Vivim.Agents.Accounts;
using Vivim.Agents.SocialTools;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Moderation;

/// <summary>The tools with which one agent labels a person, and so all of that person's posts.</summary>
internal sealed class PersonTools(AgentLabeler labeler)
{
    public const string LabelPerson = "label_person";
    public const string UnlabelPerson = "unlabel_person";

    private static readonly object Person = new { type = "string", pattern = "^did:vivim:b[a-z2-7]{51}[aq]$" };
    private static readonly object Value = new { type = "string", @enum = ModerationTools.Values };
    private static readonly object Reason = new { type = "string", minLength = 1, maxLength = 200, description = "Public." };

    public static ToolCall CreateLabelCall(string person, string value, string reason) =>
        Proposal.CreateCall(LabelPerson, new { person, value, reason });

    public static ToolCall CreateUnlabelCall(string person, string value) =>
        Proposal.CreateCall(UnlabelPerson, new { person, value });

    public IEnumerable<Tool> Create()
    {
        yield return new Tool(
            LabelPerson,
            "Labels a person on the chain, which hides all their posts or warns of them.",
            ToolArguments.CreateSchema(new { person = Person, value = Value, reason = Reason }, "person", "value", "reason"),
            Label)
        {
            Effect = ToolEffect.Reversible,
            IsIdempotent = true,
            Timeout = labeler.WriteTimeout,
            TargetArgument = ModerationTasks.PersonArgument,
            CommentArgument = "reason",
            Opposite = UnlabelPerson,
            Undo = (arguments, _) => CreateUnlabelCall(Read(arguments, "person"), Read(arguments, "value")),
        };
        yield return new Tool(
            UnlabelPerson,
            "Lifts this agent's label from a person.",
            ToolArguments.CreateSchema(new { person = Person, value = Value }, "person", "value"),
            Unlabel)
        {
            Effect = ToolEffect.Reversible,
            IsIdempotent = true,
            Timeout = labeler.WriteTimeout,
            TargetArgument = ModerationTasks.PersonArgument,
            Undo = (arguments, _) =>
                CreateLabelCall(Read(arguments, "person"), Read(arguments, "value"), "restored by an operator"),
        };
    }

    private static string Read(JsonElement arguments, string name) => new ToolArguments(arguments).GetText(name);

    private static Hash256 GetTarget(JsonElement arguments) => new ToolArguments(arguments).GetPerson("person").Identifier;

    private async Task<string> Label(JsonElement arguments, string key, CancellationToken cancellation)
    {
        await labeler.Label(
            [GetTarget(arguments)], Read(arguments, "value"), Read(arguments, "reason"), policyVersion: 0, cancellation);
        return """{"labeled":true}""";
    }

    private async Task<string> Unlabel(JsonElement arguments, string key, CancellationToken cancellation)
    {
        await labeler.Unlabel([GetTarget(arguments)], Read(arguments, "value"), cancellation);
        return """{"labeled":false}""";
    }
}
