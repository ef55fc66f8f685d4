using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary><c>vivim supervision watch</c>: what happens to the actors, shards and members of the cluster, as it happens.</summary>
internal static class SupervisionCommands
{
    private static readonly SupervisionKind[] Kinds =
    [
        .. Enum.GetValues<SupervisionKind>().Where(kind => kind != SupervisionKind.Unspecified),
    ];

    private static readonly string[] KindNames = [.. Kinds.Select(SupervisionLine.NameOf)];

    /// <summary>Events from before that an operator sees who names no number.</summary>
    private const uint DefaultLast = 10;

    public static Command Build(CommandRunner vivim) =>
        new("supervision", "What happens to the actors of a cluster, for its operators") { Watch(vivim) };

    private static Command Watch(CommandRunner vivim)
    {
        var kinds = new Option<string[]>("--kind")
        {
            Description = $"Only events of this kind: {string.Join(", ", KindNames)}; may be repeated",
            HelpName = "KIND",
        };
        kinds.CompletionSources.Add([.. KindNames]);
        kinds.Validators.Add(static result =>
        {
            foreach (var unknown in result.Tokens.Select(t => t.Value).Except(KindNames, StringComparer.Ordinal))
                result.AddError($"'{unknown}' is not a kind of supervision event: it is one of {string.Join(", ", KindNames)}");
        });
        var path = new Option<string?>("--path")
        {
            Description = "Only events whose path begins like this, e.g. /system/sharding/pool",
            HelpName = "PATH",
        };
        var node = new Option<string?>("--node-name")
        {
            Description = "Only events of this node, by its name in 'vivim nodes list'",
            HelpName = "NAME",
        };
        var last = new Option<uint>("--last")
        {
            Description = "Begin with this many events from before, at most 1,000",
            HelpName = "N",
            DefaultValueFactory = _ => DefaultLast,
        };
        var all = new Option<bool>("--all")
        {
            Description = "Every event on its own line: each state change of a worker, and actors that start, stop or rest",
        };
        const string description = "Show supervision events as they happen, with a worker's changes in one line";
        var watch = ClusterCommands.Operate(vivim, "watch", description, async (operation, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var request = new WatchSupervisionRequest
            {
                PathPrefix = arguments.GetValue(path) ?? "",
                Node = arguments.GetValue(node) ?? "",
                Last = arguments.GetValue(last),
            };
            request.Kinds.AddRange((arguments.GetValue(kinds) ?? []).Select(name => Kinds[Array.IndexOf(KindNames, name)]));
            // Who asks for a kind gets all of it.
            request.SkipRoutine = request.Kinds.Count == 0 && !arguments.GetValue(all);
            await ShowAsync(operation, request, context, cancellationToken);
        });
        foreach (var option in (Option[])[kinds, path, node, last, all]) watch.Options.Add(option);
        return watch;
    }

    /// <summary>Folds events only for a person who has asked for neither a kind nor all.</summary>
    private static Task ShowAsync(
        ClusterOperator operation, WatchSupervisionRequest request, CommandContext context, CancellationToken cancellationToken)
    {
        var terminal = context.Terminal;
        if (!request.SkipRoutine || terminal.IsJson)
        {
            return context.ShowAsync(Read, item => Show(terminal, item), isEndless: true, cancellationToken);
        }

        terminal.Remark($"Until Ctrl+C you see what fails, moves, joins or leaves. With --all you see every single event.");
        return context.ShowAsync(
            reading => SupervisionFolding.Fold(Read, reading),
            line => terminal.Show(line, line.Write),
            isEndless: true,
            cancellationToken);

        IAsyncEnumerable<WatchSupervisionResponse> Read(CancellationToken reading) =>
            operation.WatchSupervisionAsync(request, reading);
    }

    private static void Show(Terminal terminal, WatchSupervisionResponse item)
    {
        if (item.Event is not { } e)
        {
            terminal.Show(new { node = item.Node, address = item.Address, lost = item.Lost }, SupervisionLine.Of(item).Write);
            return;
        }

        terminal.Show(
            new
            {
                node = item.Node,
                address = item.Address,
                sequence = e.Sequence,
                kind = SupervisionLine.NameOf(e.Kind),
                at = DateTimeOffset.FromUnixTimeMilliseconds(e.AtMs),
                path = e.Path,
                region = NullIfEmpty(e.Region),
                entity = NullIfEmpty(e.Entity),
                cause = e.CauseType.Length > 0 ? new { type = e.CauseType, message = e.CauseMessage } : null,
                detail = NullIfEmpty(e.Detail),
            },
            SupervisionLine.Of(item).Write);
    }

    private static string? NullIfEmpty(string text) => text.Length > 0 ? text : null;
}
