using System.Text;
using System.Text.Json;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;
using Vivim.Agents.Grants;
using Vivim.Protocol;

namespace Vivim.Gateway.Mcp;

/// <summary>
/// Asks the user for an approval in the client, where the client can show a form. The question's state is only the
/// decision's id: the delegate checks that the answered call is the logged one, so the state needs no seal.
/// </summary>
internal static class Approvals
{
    private const string Question = "approval";
    private const string Field = "approve";

    /// <summary>A client may cut a longer question, and nobody should approve a call whose end is hidden.</summary>
    private const int MaxQuestionLength = 10_000;

    /// <summary>Asks for an act, or applies the user's answer to it.</summary>
    /// <exception cref="InputRequiredException">The client must ask its user first.</exception>
    public static async Task<DecisionStatus> Act(
        RequestContext<CallToolRequestParams> request, McpArguments arguments, CancellationToken cancellation)
    {
        var grant = request.GetDelegate();
        var call = request.Params;
        if (call.RequestState is { } state)
        {
            return await grant.Answer(
                McpArguments.ParseDecisionId(state), call.Name, arguments.All, ReadAnswer(call), cancellation);
        }

        var status = await grant.Act(call.Name, arguments.All, cancellation);
        if (!status.AcceptsClientApproval || !request.GetCapabilities().ShowsForms()) return status;
        var message = Describe(grant.Grant.Name, call.Name, arguments);
        if (message.Length > MaxQuestionLength) return status;

        var question = InputRequest.ForElicitation(new() { Message = message, RequestedSchema = CreateForm() });
        throw new InputRequiredException(
            new Dictionary<string, InputRequest> { [Question] = question }, $"{status.Decision.Id}");
    }

    /// <summary>Some hosts accept a form without fields unseen, and others fill in a field's default.</summary>
    private static ElicitRequestParams.RequestSchema CreateForm() => new()
    {
        Properties = { [Field] = new ElicitRequestParams.BooleanSchema { Title = "Approve this act" } },
        Required = [Field],
    };

    /// <returns>Null without an explicit yes or no. A host may decline a form that nobody has seen.</returns>
    private static bool? ReadAnswer(CallToolRequestParams call)
    {
        if (call.InputResponses is not { } responses || !responses.TryGetValue(Question, out var response)) return null;
        var answer = response?.RawValue ?? default;
        if ($"{GetMember(answer, "action")}" != "accept") return null;
        return GetMember(GetMember(answer, "content"), Field).ValueKind switch
        {
            JsonValueKind.True => true,
            JsonValueKind.False => false,
            _ => null,
        };
    }

    private static JsonElement GetMember(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var member) ? member : default;

    /// <summary>Each line of a value begins with a bar, so no text can pass for a part of the question.</summary>
    private static string Describe(string grant, string tool, McpArguments arguments)
    {
        var message = new StringBuilder($"Let {grant} call {tool} in your name?");
        foreach (var (name, value) in arguments.All.Where(argument => argument.Value.ValueKind != JsonValueKind.Null))
        {
            message.Append($"\n{name}:");
            foreach (var line in $"{value}".ReplaceLineEndings("\n").Split('\n'))
            {
                message.Append($"\n| {PrintableText.Of(line)}");
            }
        }

        return message.ToString();
    }
}
