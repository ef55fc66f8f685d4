using Vivim.Ledger.Storage;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Encoding;

namespace Vivim.Storage.Backups.Log;

/// <summary>A block in the backup log. A restore executes it again, so it needs neither receipts nor events.</summary>
/// <param name="Seal">Its certificate, unless it is mined.</param>
public sealed record LoggedBlock(Block Block, byte[] Seal)
{
    /// <summary>Appends a stored block.</summary>
    public static void Append(LogWriter log, BlockRecord record, long nowMs)
    {
        var header = BlockHeader.OfBlock(record.Block);
        var body = new CanonicalWriter(record.Block.Length + record.Certificate.Length + (2 * sizeof(uint)));
        var entry = new LogEntry(LogStreams.Blocks, nowMs) { Previous = header.Parent, Id = header.Id };
        log.Append(entry, body.Bytes(record.Block).Bytes(record.Certificate).Written);
    }

    /// <summary>Reads an entry of <see cref="LogStreams.Blocks"/>.</summary>
    /// <exception cref="MalformedException">It holds no block.</exception>
    public static LoggedBlock Read(StoredEntry stored)
    {
        var reader = new CanonicalReader(stored.ReadBody());
        return new LoggedBlock(Block.FromBytes(reader.Bytes(int.MaxValue).ToArray()), reader.Bytes(int.MaxValue).ToArray());
    }
}
