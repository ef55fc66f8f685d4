using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Client;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary>
/// <c>vivim cluster show|status|leader|leave|down|down-unreachable</c>: the members of an operator's cluster, in the words and the form of
/// Petabridge.Cmd.
/// </summary>
internal static class ClusterCommands
{
    public static Command Build(CommandRunner vivim) => new("cluster", "The members of a cluster, for its operators")
    {
        Operate(
            vivim,
            "show",
            "List the members, and the nodes that are missing",
            async (operation, context, cancellationToken) => Show(context.Terminal, await operation.ShowAsync(cancellationToken))),
        Operate(vivim, "status", "Show how the node sees itself and the others", async (operation, context, cancellationToken) =>
            ShowStatus(context.Terminal, await operation.GetStatusAsync(cancellationToken))),
        Operate(vivim, "leader", "Show who leads", async (operation, context, cancellationToken) =>
            ShowLeader(context.Terminal, await operation.GetLeaderAsync(cancellationToken))),
        Leave(vivim),
        Down(vivim),
        Operate(vivim, "down-unreachable", "Declare dead whoever cannot be reached", async (operation, context, cancellationToken) =>
        {
            var downed = (await operation.DownUnreachableAsync(cancellationToken)).Members;
            context.Terminal.ShowLines(new { members = downed.Select(View).ToList() }, [.. downed.Select(Line), Count(downed.Count)]);
        }),
    };

    /// <summary>A command that is done with an operator's key.</summary>
    internal static Command Operate(
        CommandRunner vivim, string name, string description, Func<ClusterOperator, CommandContext, CancellationToken, Task> body) =>
        vivim.Operate(new Command(name, description), (client, key) => client.Operate(key), body);

    /// <summary>A member as JSON.</summary>
    internal static object View(V1.Member member) => new
    {
        name = member.Name,
        address = member.Address,
        roles = member.Roles.ToArray(),
        status = StatusOf(member),
        appVersion = member.AppVersion,
        unreachable = member.Unreachable,
        unreachableFromHere = member.UnreachableFromHere,
        isSelf = member.IsSelf,
    };

    /// <summary>As Akka.NET's operators know it: lower case, without separators.</summary>
    internal static string StatusOf(V1.Member member) => member.Status.ToString().ToLowerInvariant();

    private static Command Leave(CommandRunner vivim)
    {
        var node = Node();
        const string description = "Make a member leave in order, and wait up to 90 s until it is gone";
        var leave = Operate(vivim, "leave", description, async (operation, context, cancellationToken) =>
        {
            var departure = new Departure(operation, context.Terminal);
            var member = await departure.WaitAsync(
                (await operation.LeaveAsync(context.Arguments.GetRequiredValue(node), cancellationToken)).Member, cancellationToken);
            ShowMember(context.Terminal, member);
        });
        leave.Arguments.Add(node);
        return leave;
    }

    private static Command Down(CommandRunner vivim)
    {
        var node = Node();
        var force = new Option<bool>("--force") { Description = "Even a member that is up and can be reached" };
        const string description = "Declare a member dead, so that others take over what it ran";
        var down = Operate(vivim, "down", description, async (operation, context, cancellationToken) =>
        {
            var answer = await operation.DownAsync(
                context.Arguments.GetRequiredValue(node), context.Arguments.GetValue(force), cancellationToken);
            ShowMember(context.Terminal, answer.Member);
        });
        down.Arguments.Add(node);
        down.Options.Add(force);
        return down;
    }

    private static Argument<string> Node() => new("NODE") { Description = "The node's name or address, as 'vivim nodes list' prints it" };

    private static void Show(Terminal terminal, V1.ClusterShowResponse answer)
    {
        var json = new
        {
            members = answer.Members.Select(View).ToList(),
            missing = answer.Missing.Select(node => new { name = node.Name, address = node.Address }).ToList(),
            leader = Name(answer.Leader),
        };
        terminal.Show(json, page =>
        {
            foreach (var member in answer.Members) page.Line(Line(member));
            page.Line(Count(answer.Members.Count));
            foreach (var node in answer.Missing)
            {
                page.Line($"Missing: {node.Name}, last at {node.Address}. Start it, or run: vivim nodes forget {node.Name}");
            }
        });
    }

    private static void ShowStatus(Terminal terminal, V1.ClusterStatusResponse answer)
    {
        var upTime = TimeSpan.FromMilliseconds(answer.UpTimeMs);
        terminal.Show(
            new
            {
                self = View(answer.Self),
                leader = Name(answer.Leader),
                members = answer.Members,
                unreachable = answer.Unreachable.ToArray(),
                upTimeSeconds = Math.Round(upTime.TotalSeconds, 3),
            },
            ("name", answer.Self.Name),
            ("address", answer.Self.Address),
            ("roles", string.Join(", ", answer.Self.Roles)),
            ("status", StatusOf(answer.Self)),
            ("version", answer.Self.AppVersion),
            ("leader", answer.Leader),
            ("members", answer.Members),
            ("unreachable", answer.Unreachable.Count == 0 ? "none" : string.Join(", ", answer.Unreachable)),
            ("up for", $"{upTime:d\\.hh\\:mm\\:ss}"));
    }

    private static void ShowLeader(Terminal terminal, V1.ClusterLeaderResponse answer) =>
        terminal.ShowLine(
            new { leader = Name(answer.Leader), isSelf = answer.IsSelf },
            $"{Name(answer.Leader) ?? "none: the members do not agree on who is there"}");

    private static void ShowMember(Terminal terminal, V1.Member member) => terminal.ShowLine(View(member), Line(member));

    private static PrintableLine Line(V1.Member member) =>
        $"{member.Address} | [{string.Join(',', member.Roles)}] | {StatusOf(member)} | "
        + $"{(member.Unreachable ? "unreachable" : "")} | {member.AppVersion}";

    private static PrintableLine Count(int members) => $"Count: {members} {(members == 1 ? "node" : "nodes")}";

    private static string? Name(string leader) => leader.Length == 0 ? null : leader;
}
