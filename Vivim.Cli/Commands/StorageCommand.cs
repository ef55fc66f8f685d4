using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Protocol.V1;

namespace Vivim.Cli.Commands;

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
        page.Line($"The cluster's PostgreSQL has {ByteSize.Of(shared.Sum(part => (double)part.Bytes))} in tables. Watch its disk yourself.");
        WriteParts(page, shared);
    }

    private static void WriteNode(Page page, NodeStorageReport node)
    {
        if (node.Problem.Length > 0) page.Line($"Node {node.Node}: {node.Problem}");
        if (node.State == DiskState.Unspecified) return;
        page.Line($"Node {node.Node} has {ByteSize.Of(node.FreeBytes)} of {ByteSize.Of(node.TotalBytes)} free, in {node.Folder}");
        var reserve = ByteSize.Of(node.MinFreeBytes);
        if (node.State == DiskState.RefusesUploads)
        {
            page.Line($"The disk is nearly full: the node refuses uploads below {reserve} free. The chain goes on with the rest.");
        }
        else
        {
            if (node.State == DiskState.DropsCaches)
            {
                page.Line($"The disk is nearly full: the node keeps no caches, and will refuse uploads below {reserve} free.");
            }

            page.Line($"{DescribeForecast(node)}");
        }

        WriteParts(page, node.Parts.Where(part => !IsShared(part)));
    }

    private static string DescribeForecast(NodeStorageReport node)
    {
        if (node.ObservedMs == 0) return "When it will be full is known once the node has run for ten minutes.";
        var basis = $"At the growth of the last {DescribeTime(node.ObservedMs)}";
        return node.HasFullInMs
            ? $"{basis}, it is full in about {DescribeTime(node.FullInMs)}."
            : $"{basis}, it is not full within ten years.";
    }

    private static void WriteParts(Page page, IEnumerable<StorageUse> parts) => page.Table(
        ["part", "size", "per day", "limit", "bounded by"],
        parts.Select(object[] (part) =>
        [
            part.Place == StoragePlace.OtherDisk ? $"{part.Name} (other disk)" : part.Name,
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

    private static bool IsShared(StorageUse part) => part.Place == StoragePlace.Database;
}
