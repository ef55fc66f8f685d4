using System.Globalization;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Sync.Logs;

/// <summary>Reads operations in pages that fit a message.</summary>
public static class OperationPages
{
    /// <summary>Bounds the work for one page, which may so be empty and yet have a successor.</summary>
    private const int MaxScannedRows = 5_000;

    /// <summary>Reads the operations that a vector clock does not cover, in causal order.</summary>
    /// <param name="document">Null for all documents.</param>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT: the token is not one of ours.</exception>
    public static ChangeSet ReadChanges(this OperationTable table, GetChangesRequest request, string? document = null)
    {
        var since = request.Since ?? new VectorClock();
        var page = new Page();
        if (FindStart(table, since, request.PageToken) is not { } start) return page.Changes;

        var rows = table.ListAfter(start.Clock, start.Id, MaxScannedRows);
        var last = start;
        foreach (var row in rows)
        {
            var isWanted = row.Sequence > since.Logs.GetValueOrDefault(row.Log)
                && (document ?? row.Document) == row.Document;
            if (isWanted && table.Find(row.Id) is { } operation && !page.TryAdd(operation.Message)) return page.End(last);
            last = new Position(row.Clock, row.Id);
        }

        return rows.Count == MaxScannedRows ? page.End(last) : page.Changes;
    }

    /// <summary>Reads operations by their ids, until the page is full. It skips unknown ids.</summary>
    public static ChangeSet ReadByIds(this OperationTable table, IEnumerable<Hash256> ids)
    {
        var page = new Page();
        foreach (var id in ids)
        {
            if (table.Find(id) is { } operation && !page.TryAdd(operation.Message)) break;
        }

        return page.Changes;
    }

    private static Position? FindStart(OperationTable table, VectorClock since, string token)
    {
        if (token.Length == 0)
        {
            return table.FindFirstClockAfter(since) is { } first ? new Position(first, Hash256.Zero) : null;
        }

        return token.Split('-') is [var digits, var id]
            && long.TryParse(digits, NumberStyles.None, provider: null, out var clock)
            && CircleFields.IsId(id)
                ? new Position(clock, Hash256.FromHex(id))
                : throw ErrorReason.InvalidArgument.Because("page_token must be that of the previous page");
    }

    /// <summary>A page begins after this.</summary>
    private sealed record Position(long Clock, Hash256 Id);

    private sealed class Page
    {
        /// <summary>The most bytes of an operation's tag and length.</summary>
        private const int FramingBytes = 4;

        private int bytes;

        public ChangeSet Changes { get; } = new();

        public bool TryAdd(SignedOperation operation)
        {
            bytes += operation.CalculateSize() + FramingBytes;
            if (Changes.Operations.Count == Batch.MaxCount || bytes > Batch.MaxBytes) return false;
            Changes.Operations.Add(operation);
            return true;
        }

        public ChangeSet End(Position last)
        {
            Changes.NextPageToken = $"{last.Clock}-{last.Id}";
            return Changes;
        }
    }
}
