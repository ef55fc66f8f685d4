using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary><c>vivim nodes list|forget</c>: the nodes of a cluster and what runs on them.</summary>
internal static class NodeCommands
{
    public static Command Build(CommandRunner vivim) => new("nodes", "The nodes of a cluster, for its operators")
    {
        ClusterCommands.Operate(
            vivim,
            "list",
            "List the nodes and the validators that run on them",
            async (operation, context, cancellationToken) =>
                Show(context.Terminal, await operation.ListNodesAsync(cancellationToken))),
        Forget(vivim),
    };

    private static Command Forget(CommandRunner vivim)
    {
        var name = new Argument<string>("NODE") { Description = "A node that 'vivim nodes list' shows as missing" };
        const string description = "Stop expecting a node that is gone for good";
        var forget = ClusterCommands.Operate(vivim, "forget", description, async (operation, context, cancellationToken) =>
        {
            var forgotten = context.Arguments.GetRequiredValue(name);
            await operation.ForgetNodeAsync(forgotten, cancellationToken);
            context.Terminal.ShowLine(new { forgotten }, $"the cluster no longer expects {forgotten}");
        });
        forget.Arguments.Add(name);
        return forget;
    }

    private static void Show(Terminal terminal, ListNodesResponse answer) => terminal.Show(
        new
        {
            nodes = answer.Nodes.Select(node => new
            {
                name = node.Name,
                member = ClusterCommands.View(node.Member),
                validators = node.Answered ? node.Validators.ToArray() : null,
                height = node.HasHeight ? node.Height : (ulong?)null,
            }).ToList(),
            missing = answer.Missing.Select(node => new { name = node.Name, address = node.Address }).ToList(),
        },
        text => text.Table(
            ["name", "address", "roles", "status", "reachable", "version", "height", "validators"],
            answer.Nodes.Select(Row).Concat(answer.Missing.Select(Row))));

    private static object[] Row(MissingNode node) => [node.Name, node.Address, "", "missing", "no", "", "", ""];

    private static object[] Row(ClusterNode node) =>
    [
        node.Name, node.Member.Address, string.Join(", ", node.Member.Roles), ClusterCommands.StatusOf(node.Member),
        node.Member.Unreachable ? "no" : "yes", node.Member.AppVersion,
        node.HasHeight ? $"{node.Height}" : "", node.Answered ? node.Validators : "no answer",
    ];
}
