namespace Vivim.Actors.Logging;

/// <summary>Requests up to <see cref="PageSize"/> matching records after a sequence number. The reply is <see cref="LogRead"/>.</summary>
/// <param name="Incarnation">
/// The node incarnation that issued the sequence number. Any other incarnation answers from its first record.
/// </param>
/// <param name="After">The last sequence number that the reader has seen.</param>
public sealed record ReadLog(int Incarnation, ulong After, LogFilter Filter)
{
    /// <summary>The maximum number of records in a reply.</summary>
    public const int PageSize = 256;
}

/// <summary>Requests the newest matching records. The reply is <see cref="LogRead"/>.</summary>
/// <param name="Count">The maximum number to return, capped at <see cref="MaxCount"/>.</param>
public sealed record ReadLogTail(int Count, LogFilter Filter)
{
    /// <summary>The maximum number of records per request.</summary>
    public const int MaxCount = 1_000;
}

/// <summary>Records of one node.</summary>
/// <param name="Node">The node's name, or its address if it has no name.</param>
/// <param name="Incarnation">Distinguishes two runs of a node at the same address.</param>
/// <param name="Next">The sequence number after which the next read continues.</param>
/// <param name="Lost">The number of records, matching or not, that were dropped before they could be read.</param>
public sealed record LogRead(string Node, int Incarnation, ulong Next, ulong Lost, IReadOnlyList<LogRecord> Records) : INodePage
{
    public bool IsEmpty => Records.Count == 0 && Lost == 0;

    public bool IsFull => Records.Count == ReadLog.PageSize;
}
