using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary><c>vivim storage</c>: what uses each node's disk, what bounds it, and when it will be full.</summary>
internal static class StorageCommand
{
    public static Command Build(CommandRunner vivim) => ClusterCommands.Operate(
        vivim,
        "storage",
        "Show what uses each node's disk, what bounds it, and when it will be full",
        async (cluster, context, cancellationToken) =>
        {
            var answer = await cluster.ShowStorageAsync(cancellationToken);
            context.ShowAnswer(answer, page => Write(page, answer));
        });

    private static void Write(Page page, ShowStorageResponse answer)
    {
        foreach (var (index, node) in answer.Nodes.Index())
        {
            if (index > 0) page.Line($"");
            WriteNode(page, node);
        }

        // Every node sees the same tables.
        var shared = answer.Nodes.Select(node => node.Parts.Where(IsShared).ToList()).FirstOrDefault(parts => parts.Count > 0);
        if (shared is null) return;
        page.Line($"");
        var size = ByteSize.Of(shared.Sum(part => (double)part.Bytes));
        page.Line($"The cluster's PostgreSQL has {size} in tables. Watch its disk yourself.");
        WriteParts(page, shared);
    }

    private static void WriteNode(Page page, NodeStorageReport node)
    {
        if (node.Problem.Length > 0) page.Line($"Node {node.Node}: {node.Problem}");
        if (node.State == DiskState.Unspecified) return;
        page.Line($"Node {node.Node} has {DescribeRoom(node.FreeBytes, node.TotalBytes)} free, in {node.Folder}");
        WriteOutlook(page, node, node.State, node.HasFullInMs ? node.FullInMs : null);
        foreach (var disk in node.OtherDisks)
        {
            page.Line($"Its other disk has {DescribeRoom(disk.FreeBytes, disk.TotalBytes)} free, in {disk.Folder}");
            WriteOutlook(page, node, disk.State, disk.HasFullInMs ? disk.FullInMs : null);
        }

        WriteParts(page, node.Parts.Where(part => !IsShared(part)));
    }

    private static string DescribeRoom(long free, long total) => $"{ByteSize.Of(free)} of {ByteSize.Of(total)}";

    private static void WriteOutlook(Page page, NodeStorageReport node, DiskState state, long? fullInMs)
    {
        var reserve = ByteSize.Of(node.MinFreeBytes);
        if (state == DiskState.RefusesUploads)
        {
            page.Line(
                $"The disk is nearly full: the node refuses uploads below {reserve} free. The chain goes on with the rest.");
            return;
        }

        if (state == DiskState.DropsCaches)
        {
            page.Line($"The disk is nearly full: the node keeps no caches, and will refuse uploads below {reserve} free.");
        }

        page.Line($"{DescribeForecast(node.ObservedMs, fullInMs)}");
    }

    private static string DescribeForecast(long observedMs, long? fullInMs)
    {
        if (observedMs == 0) return "When it will be full is known once the node has run for ten minutes.";
        var basis = $"At the growth of the last {DescribeTime(observedMs)}";
        return fullInMs is { } left
            ? $"{basis}, it is full in about {DescribeTime(left)}."
            : $"{basis}, it is not full within ten years.";
    }

    private static void WriteParts(Page page, IEnumerable<StorageUse> parts) => page.Table(
        ["part", "size", "per day", "limit", "bounded by"],
        parts.Select(object[] (part) =>
        [
            part.Location == StorageLocation.OtherDisk ? $"{part.Name} (other disk)" : part.Name,
            ByteSize.Of(part.Bytes),
            part.HasBytesPerDay ? $"{(part.BytesPerDay > 0 ? "+" : "")}{ByteSize.Of(part.BytesPerDay)}" : "",
            DescribeLimit(part),
            part.Bound,
        ]));

    private static string DescribeLimit(StorageUse part) => part switch
    {
        { HasLimitBytes: false } => "",
        { HasLimitInMs: false } => ByteSize.Of(part.LimitBytes),
        { LimitInMs: 0 } => $"{ByteSize.Of(part.LimitBytes)}, reached",
        _ => $"{ByteSize.Of(part.LimitBytes)}, in {DescribeTime(part.LimitInMs)}",
    };

    private static string DescribeTime(double milliseconds) => (milliseconds / TimeSpan.MillisecondsPerHour) switch
    {
        < 2 and var hours => $"{Math.Max(2, hours * 60):0} minutes",
        < 48 and var hours => $"{hours:0} hours",
        < 2 * 365 * 24 and var hours => $"{hours / 24:0} days",
        var hours => $"{hours / 24 / 365:0} years",
    };

    private static bool IsShared(StorageUse part) => part.Location == StorageLocation.Database;
}
