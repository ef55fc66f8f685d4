using System.Text;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Delegates;
using static Vivim.Agents.SocialTools.ToolArguments;

namespace Vivim.Agents.SocialTools;

/// <summary>The tools that write private messages and manage circles. No tool reads them.</summary>
internal sealed class MessageTools(IMessenger messenger)
{
    private const int MaxTextBytes = 64 << 10;
    private const string AsPost = "as_post";

    public IEnumerable<SocialTool> Create()
    {
        var asPost = new { type = "boolean", description = "Shows it in the feeds of the circle's members" };
        yield return new(
            SocialToolNames.SendMessage,
            "Sends a private message, marked as an AI's. You cannot read the answers.",
            CreateSchema(new { to = Text("A DID, or circle:NAME"), text = Text(), as_post = asPost }, "to", "text"),
            Send)
        {
            Effect = ToolEffect.Compensable,
            Validate = ValidateMessage,
        };
        yield return new(SharedActs.CreateCircle, CreateCircle);
        var members = SharedActs.Members;
        var action = Choice("invite", "remove", "join", "leave", "set_role");
        var role = Choice("member", "admin", "owner");
        yield return new(
            SocialToolNames.ManageCircle,
            "Changes who is in a circle, or their role.",
            CreateSchema(new { circle = Text("Its name or id"), action, members, role }, "circle", "action"),
            ManageCircle)
        {
            // The user cannot take back a circle's ownership, or return to a private one.
            Effect = ToolEffect.Irreversible,
            Validate = arguments => ReadChange(arguments),
        };
    }

    private static MessengerAct ToAct(SocialCall call) => new(call.Reader.Person, call.Account.Key, call.Key);

    private static void ValidateMessage(ToolArguments arguments)
    {
        if (!arguments.GetText("to").StartsWith("circle:", StringComparison.Ordinal))
        {
            if (arguments.GetFlag(AsPost)) throw Reject("to", "circle:NAME for a post");
            arguments.GetPerson("to");
        }

        var text = arguments.GetText("text");
        if (string.IsNullOrWhiteSpace(text) || Encoding.UTF8.GetByteCount(text) > MaxTextBytes)
        {
            throw Reject("text", $"1 to {MaxTextBytes} bytes, and not blank");
        }
    }

    private static RosterChange ReadChange(ToolArguments arguments)
    {
        var action = Enum.Parse<RosterAction>(arguments.GetText("action").Replace("_", ""), ignoreCase: true);
        var change = new RosterChange { Action = action, Persons = { arguments.GetPersons("members") } };
        if (action is RosterAction.Join or RosterAction.Leave)
        {
            return change.Persons.Count == 0 ? change : throw Reject("members", "absent: people join and leave alone");
        }

        if (change.Persons.Count == 0) throw Reject("members", "at least one did:vivim");
        if (action != RosterAction.SetRole) return change;
        if (change.Persons.Count > 1) throw Reject("members", "one did:vivim for set_role");
        change.Role = Enum.TryParse<CircleRole>(arguments.GetText("role"), ignoreCase: true, out var role)
            ? role
            : throw Reject("role", "member, admin or owner");
        return change;
    }

    private async Task<object> Send(SocialCall call, CancellationToken cancellation)
    {
        var recipient = call.Arguments.GetText("to");
        var text = call.Arguments.GetText("text");
        var isPost = call.Arguments.GetFlag(AsPost);
        return new { SentTo = await messenger.Send(ToAct(call), recipient, text, isPost, cancellation) };
    }

    private async Task<object> CreateCircle(SocialCall call, CancellationToken cancellation)
    {
        var arguments = call.Arguments;
        var terms = new CircleTerms
        {
            Kind = Enum.Parse<CircleKind>(arguments.GetText("visibility"), ignoreCase: true),
            Name = arguments.GetText("name").Trim(),
            Description = arguments.GetText("description"),
        };
        var members = arguments.GetPersons("members");
        return new { Circle = await messenger.CreateCircle(ToAct(call), terms, members, cancellation) };
    }

    private async Task<object> ManageCircle(SocialCall call, CancellationToken cancellation)
    {
        var circle = call.Arguments.GetText("circle");
        return new { Circle = await messenger.ChangeCircle(ToAct(call), circle, ReadChange(call.Arguments), cancellation) };
    }
}
