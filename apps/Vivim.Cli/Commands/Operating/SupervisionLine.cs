using System.Globalization;
using Spectre.Console;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary>A line of <c>vivim supervision watch</c>, with a faint beginning and a coloured word.</summary>
internal sealed record SupervisionLine(PrintableLine Before, PrintableLine Word, PrintableLine After, Color Color)
{
    private const int MaxNames = 3;

    /// <summary>The line for one event, or for a node's lost events.</summary>
    public static SupervisionLine Of(WatchSupervisionResponse item)
    {
        if (item.Event is not { } e)
        {
            return new($"", $"{item.Node} has dropped {item.Lost} events before they could be shown", $"", Color.Red);
        }

        var cause = e.CauseType.Length > 0 ? $" {e.CauseType}: {e.CauseMessage}" : "";
        var detail = e.Detail.Length > 0 ? $" ({e.Detail})" : "";
        return Create(e.AtMs, item.Node, e.Kind, $" {e.Path}{cause}{detail}", ColorOf(e));
    }

    /// <summary>The line for a story.</summary>
    public static SupervisionLine Of(WorkerStory story)
    {
        var isGroup = story.Workers.Count > 1;
        var who = isGroup ? $"{story.Workers.Count} workers ({ListNames(story.Workers, ", ")})" : story.Workers[0];
        var bound = isGroup ? "up to " : "";
        var duration = story.Duration is { } taken
            ? string.Create(CultureInfo.InvariantCulture, $" in {bound}{taken.TotalSeconds:0.0} s")
            : "";
        var failures = story.Failures > 1 ? $", with {bound}{story.Failures} failures" : "";
        var cause = story.Cause.Length > 0 ? $": {story.Cause}" : "";
        var color = story switch
        {
            { Failures: 0 } => Color.Blue,
            { Duration: null } => Color.Red,
            _ => Color.Yellow,
        };
        return Create(
            story.AtMs,
            ListNames(story.Nodes, ","),
            SupervisionKind.WorkerChanged,
            $" {who} {story.Course}{duration}{failures}{cause}",
            color);
    }

    /// <summary>A kind as the command line spells it.</summary>
    public static string NameOf(SupervisionKind kind) => KebabCase.Of(kind.ToString());

    public void Write(Page page) => page.Line(Before, Word, After, Color);

    private static SupervisionLine Create(long atMs, string node, SupervisionKind kind, PrintableLine text, Color color)
    {
        var at = DateTimeOffset.FromUnixTimeMilliseconds(atMs).UtcDateTime;
        return new($"{at:HH:mm:ss.fff}Z {node} ", $"{NameOf(kind),-14}", text, color);
    }

    private static string ListNames(IReadOnlyList<string> names, string separator) =>
        string.Join(separator, names.Count > MaxNames ? names.Take(MaxNames).Append("…") : names);

    private static Color ColorOf(SupervisionEvent e) => e.Kind switch
    {
        SupervisionKind.Started or SupervisionKind.MemberUp or SupervisionKind.Reachable or SupervisionKind.PeerConnected => Color.Green,
        SupervisionKind.Rebalanced or SupervisionKind.Passivated => Color.Blue,
        SupervisionKind.WorkerChanged when e.CauseType.Length == 0 => Color.Blue,
        SupervisionKind.Stopped or SupervisionKind.MemberRemoved when e.CauseType.Length == 0 => Color.Grey,
        SupervisionKind.Restarted or SupervisionKind.Resumed or SupervisionKind.BackedOff => Color.Yellow,
        SupervisionKind.PeerDisconnected => Color.Yellow,
        _ => Color.Red,
    };
}
