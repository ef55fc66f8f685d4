using System.Data;
using Microsoft.Data.Sqlite;
using SQLitePCL;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// Reads <c>chain.db</c> through its own connection. It is thread-safe and runs one read at a time. On first read, a block's data is
/// checked against the headers that commit to it. The newest block's receipts and events are checked once the next block exists.
/// </summary>
public sealed class SqliteChainReader : IChainReader, IDisposable
{
    /// <summary>More than any header has.</summary>
    private const int HeaderBytes = 512;

    private readonly Lock gate = new();
    private readonly VerifiedParts verified = new();
    private readonly string path;
    private readonly SqliteConnection connection;
    private readonly SqliteCommand heights;
    private readonly SqliteCommand read;
    private readonly SqliteCommand sizeOf;
    private readonly SqliteCommand readEvents;
    private readonly SqliteCommand readSeal;
    private readonly SqliteCommand find;
    private readonly SqliteCommand setChanges;
    private readonly SqliteCommand blockSummaries;
    private readonly SqliteCommand sectionSummaries;

    /// <summary>A scan comes back for every few events of a block, and most scans are at the newest block.</summary>
    private (ulong Height, byte[]? Events) lastRead;

    /// <summary>Every open stream asks for the summary of each new block.</summary>
    private (ulong Height, byte[]? Summary) lastSummary;

    /// <summary>All receipts of a block ask for its time.</summary>
    private (ulong Height, long? TimeMs) lastTime;

    /// <summary>Opens the file, which its writer must have created.</summary>
    public SqliteChainReader(string path)
    {
        this.path = path;
        connection = SqliteDatabase.OpenReader(path);
        heights = connection.Statement(
            "SELECT (SELECT min(height) FROM blocks) AS oldest, (SELECT max(height) FROM blocks) AS newest", 0);
        read = connection.Statement("SELECT block, certificate, receipts, events FROM blocks WHERE height = $0", 1);
        sizeOf = connection.Statement(
            "SELECT length(block) + length(certificate) + length(receipts) + length(events) FROM blocks WHERE height = $0", 1);
        readEvents = connection.Statement("SELECT events FROM blocks WHERE height = $0", 1);
        readSeal = connection.Statement("SELECT certificate FROM blocks WHERE height = $0", 1);
        find = connection.Statement("SELECT height, position FROM transactions WHERE id = $0", 1);
        setChanges = connection.Statement("SELECT change FROM set_changes WHERE height < $0 ORDER BY height DESC LIMIT 1", 1);
        blockSummaries = connection.Statement(
            "SELECT height AS number, summary FROM event_summaries WHERE height >= $0 AND height <= $1 ORDER BY height", 2);
        sectionSummaries = connection.Statement(
            """
            SELECT section AS number, summary FROM section_summaries
            WHERE section >= $0 AND section <= $1 ORDER BY section
            """,
            2);
    }

    public (ulong Oldest, ulong Newest) Heights()
    {
        lock (gate)
        {
            using var row = heights.ExecuteReader();
            row.Read();
            return row.IsDBNull("oldest") ? (0, 0) : ((ulong)row.GetInt64("oldest"), (ulong)row.GetInt64("newest"));
        }
    }

    public BlockRecord? Read(ulong height)
    {
        lock (gate)
        {
            if (ReadRecord(height) is not { } record) return null;
            if (verified.Missing(height, BlockParts.Block) != BlockParts.None)
            {
                if (CommittedParts.BlockProblem(record) is { } problem) throw Damaged("block", height, problem);
                verified.Add(height, BlockParts.Block);
            }

            RequireCommitted(height, record.Receipts, record.Events);
            return record;
        }
    }

    public long? SizeOf(ulong height)
    {
        lock (gate) return sizeOf.With((long)height).ExecuteScalar() as long?;
    }

    public long? TimeOf(ulong height)
    {
        lock (gate)
        {
            if (lastTime.Height != height || lastTime.TimeMs is null) lastTime = (height, ReadHeader(height)?.TimeMs);
            return lastTime.TimeMs;
        }
    }

    public BlockHeader? ReadHeader(ulong height)
    {
        lock (gate) return ReadBlockStart(height);
    }

    public byte[]? ReadSeal(ulong height)
    {
        lock (gate) return readSeal.With((long)height).ReadBlob();
    }

    public byte[]? ReadEvents(ulong height)
    {
        lock (gate)
        {
            if (lastRead.Height != height || lastRead.Events is null || SizeOf(height) is null)
                lastRead = (height, readEvents.With((long)height).ReadBlob());
            if (lastRead.Events is { } events) RequireCommitted(height, null, events);
            return lastRead.Events;
        }
    }

    public ulong SkipUnmatched(EventFilter filter, ulong from, ulong to)
    {
        const ulong blocks = EventSummary.SectionBlocks;
        lock (gate)
        {
            if (from == to) return ReadSummary(from) is { } summary && !filter.MayMatch(summary) ? from + 1 : from;
            if (from % blocks == 0 && from + blocks - 1 <= to)
            {
                var next = Skip(sectionSummaries, filter, from / blocks, (to + 1) / blocks - 1) * blocks;
                if (next > from) return next;
            }

            return Skip(blockSummaries, filter, from, Math.Min(to, from - from % blocks + blocks - 1));
        }
    }

    public IReadOnlyList<ValidatorSetChange> SetChangesBelow(ulong height)
    {
        lock (gate) return SetChangePath.Collect(height, FindSetChangeBelow);
    }

    public TransactionPosition? Find(Hash256 transactionId)
    {
        lock (gate)
        {
            using var row = find.With(transactionId.ToArray()).ExecuteReader();
            return row.Read() ? new TransactionPosition((ulong)row.GetInt64("height"), (uint)row.GetInt64("position")) : null;
        }
    }

    public IReadOnlyList<Hash256> ListTransactionIds(Hash256 lowest, int limit)
    {
        lock (gate)
        {
            using var statement = connection.Statement(
                "SELECT id FROM transactions WHERE id >= $0 ORDER BY id LIMIT $1", 2);
            using var rows = statement.With(lowest.ToArray(), (long)limit).ExecuteReader();
            var ids = new List<Hash256>();
            while (rows.Read()) ids.Add(new Hash256((byte[])rows[0]));
            return ids;
        }
    }

    public Receipt? FindReceipt(Hash256 transactionId)
    {
        lock (gate)
        {
            // The open row keeps a read transaction, so the block cannot be pruned in between.
            using var row = find.With(transactionId.ToArray()).ExecuteReader();
            if (!row.Read()) return null;
            // SQL's substr would load all receipts of the block.
            using var receipts = new SqliteBlob(connection, "blocks", "receipts", row.GetInt64("height"), readOnly: true);
            Span<byte> stored = stackalloc byte[Receipt.Size];
            receipts.Position = row.GetInt64("position") * Receipt.Size;
            receipts.ReadExactly(stored);
            return StoredReceipts.At(stored, 0);
        }
    }

    public void Dispose()
    {
        using var closing = gate.EnterScope();
        heights.Dispose();
        read.Dispose();
        sizeOf.Dispose();
        readEvents.Dispose();
        readSeal.Dispose();
        find.Dispose();
        setChanges.Dispose();
        blockSummaries.Dispose();
        sectionSummaries.Dispose();
        connection.Dispose();
    }

    private ValidatorSetChange? FindSetChangeBelow(ulong height)
    {
        using var row = setChanges.With((long)height).ExecuteReader();
        if (!row.Read()) return null;
        var decoder = new CanonicalReader(row.GetFieldValue<byte[]>(0));
        var change = ValidatorSetChange.Decode(ref decoder);
        decoder.End();
        return change.Header.Height < height
            ? change
            : throw new MalformedException($"the set change of height {change.Header.Height} is stored below {height}");
    }

    private byte[]? ReadSummary(ulong height)
    {
        if (lastSummary.Height == height && lastSummary.Summary is not null) return lastSummary.Summary;
        using var row = blockSummaries.With((long)height, (long)height).ExecuteReader();
        lastSummary = (height, row.Read() ? row.GetFieldValue<byte[]>("summary") : null);
        return lastSummary.Summary;
    }

    private BlockRecord? ReadRecord(ulong height)
    {
        using var row = read.With((long)height).ExecuteReader();
        return row.Read()
            ? new BlockRecord(
                height,
                row.GetFieldValue<byte[]>("block"),
                row.GetFieldValue<byte[]>("certificate"),
                row.GetFieldValue<byte[]>("receipts"),
                row.GetFieldValue<byte[]>("events"))
            : null;
    }

    /// <param name="receipts">Null where only the events are read.</param>
    private void RequireCommitted(ulong height, byte[]? receipts, byte[] events)
    {
        var missing = verified.Missing(height, receipts is null ? BlockParts.Events : BlockParts.Receipts | BlockParts.Events);
        if (missing == BlockParts.None || ReadRootsAfter(height) is not { } next) return;
        const string problem = "they are not those that the next block commits to";
        if (missing.HasFlag(BlockParts.Receipts) && !CommittedParts.HoldsReceipts(receipts, next))
            throw Damaged("receipts", height, problem);
        if (missing.HasFlag(BlockParts.Events) && !CommittedParts.HoldsEvents(events, next)) throw Damaged("events", height, problem);
        verified.Add(height, missing);
    }

    private ExecutedRoots? ReadRootsAfter(ulong height)
    {
        try
        {
            return ((IChainReader)this).ReadParentRoots(height + 1);
        }
        catch (MalformedException e)
        {
            throw Damaged("seal", height + 1, e.Message);
        }
    }

    /// <summary>The header of a block alone; null where the block is not held.</summary>
    private BlockHeader? ReadBlockStart(ulong height)
    {
        // The open row keeps a read transaction, so the block cannot be pruned in between.
        using var row = sizeOf.With((long)height).ExecuteReader();
        if (!row.Read()) return null;
        using var block = new SqliteBlob(connection, "blocks", "block", (long)height, readOnly: true);
        Span<byte> start = stackalloc byte[(int)Math.Min(HeaderBytes, block.Length)];
        block.ReadExactly(start);
        try
        {
            return BlockHeader.OfBlock(start);
        }
        catch (MalformedException e)
        {
            throw Damaged("block", height, e.Message);
        }
    }

    private DataDamagedException Damaged(string what, ulong height, string how) =>
        DataDamage.Report(path, $"the {what} of height {height} in its table blocks: {how}");

    /// <summary>The first number that may match, or that has no summary.</summary>
    private static ulong Skip(SqliteCommand summaries, EventFilter filter, ulong from, ulong to)
    {
        using var rows = summaries.With((long)from, (long)to).ExecuteReader();
        var number = rows.GetOrdinal("number");
        var summary = rows.GetOrdinal("summary");
        // The summary is looked at where SQLite has it: a copy of each would cost more than the look.
        while (rows.Read() && (ulong)rows.GetInt64(number) == from
            && !filter.MayMatch(raw.sqlite3_column_blob(rows.Handle, summary)))
        {
            from++;
        }

        return from;
    }
}
