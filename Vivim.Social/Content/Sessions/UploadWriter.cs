using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Storage.Content;

namespace Vivim.Social.Content.Sessions;

/// <summary>Writes to one upload. Recorded bytes never change, so the hash of a whole leaf stays true.</summary>
public sealed class UploadWriter
{
    private readonly ContentStores stores;
    private readonly UploadFile file;

    internal UploadWriter(ContentStores stores, UploadFile file) => (this.stores, this.file) = (stores, file);

    /// <summary>Writes one whole part. The part survives a kill at once, and a power loss after <see cref="Sync"/>.</summary>
    /// <param name="checksum">The sender's CRC-32C of the bytes.</param>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT, CHECKSUM_MISMATCH, PART_CONFLICT or DISK_FULL.</exception>
    public Task Put(ulong offset, ReadOnlyMemory<byte> bytes, uint checksum, CancellationToken cancellation)
    {
        if (offset % Part.Bytes != 0 || offset >= (ulong)file.Size)
            throw ErrorReason.InvalidArgument.Because($"a part begins at a multiple of {Part.Bytes} below {file.Size}, not at {offset}");
        var part = (int)(offset / Part.Bytes);
        if (bytes.Length != Part.Size(file.Size, part))
            throw ErrorReason.InvalidArgument.Because($"the part at {offset} has {Part.Size(file.Size, part)} bytes, not {bytes.Length}");
        if (Part.Checksum(bytes.Span) is var found && found != checksum)
            throw ErrorReason.ChecksumMismatch.Because($"the part at {offset} has the CRC-32C {found}, not {checksum}");
        return Change(null, Write, cancellation);

        void Write(PartFile parts)
        {
            if (parts.Recorded(part) == (bytes.Length, checksum)) return;
            file.Appender = null;
            Stage(parts, (long)offset, bytes.Span);
            parts.Record(part, bytes.Length, checksum);
        }
    }

    /// <summary>Makes everything that was written durable. It may run beside <see cref="Put"/>, so one sync covers many parts.</summary>
    public Task Sync(CancellationToken cancellation) => file.Sync(cancellation);

    /// <summary>Durably appends bytes of any length at the upload's offset, as tus does. The pieces decide when to stop.</summary>
    /// <param name="isAtomic">Whether nothing counts if reading the pieces fails. Otherwise everything before the failure counts.</param>
    /// <returns>The new offset.</returns>
    /// <exception cref="CallRefusedException">PART_CONFLICT, INVALID_ARGUMENT or DISK_FULL.</exception>
    public async Task<long> Append(long offset, IAsyncEnumerable<ReadOnlyMemory<byte>> pieces, bool isAtomic)
    {
        var (append, recorded, staged, isWhole) = (new object(), offset, offset, false);
        await Change(null, Begin);
        try
        {
            await foreach (var piece in pieces)
            {
                await Change(append, parts => Stage(parts, staged, piece.Span));
                staged += piece.Length;
                if (!isAtomic) await RecordUpTo(staged - (staged % Part.Bytes));
            }

            isWhole = true;
            return staged;
        }
        finally
        {
            if (isWhole || !isAtomic) await RecordUpTo(staged);
            await Sync(CancellationToken.None);
        }

        void Begin(PartFile parts) => file.Appender = parts.Progress().Offset is var actual && actual == offset
            ? append
            : throw ErrorReason.PartConflict.Because($"the upload is at offset {actual}, not at {offset}");

        // One part at a time, so that a long append does not hold a thread of the disk.
        async Task RecordUpTo(long end)
        {
            for (var part = (int)(recorded / Part.Bytes); recorded < end; part++)
            {
                recorded = Math.Min(end, Part.Offset(part + 1));
                await Change(append, parts => parts.Record(part, (int)(recorded - Part.Offset(part))));
            }
        }
    }

    /// <summary>Reads a part that has arrived.</summary>
    internal Task<byte[]> Read(int part, CancellationToken cancellation) =>
        file.InTurn(() => file.Use(parts => parts.Read(Part.Offset(part), Part.Size(file.Size, part)), cancellation));

    /// <param name="append">If not null, the change is refused unless this is still the file's appender.</param>
    private Task<bool> Change(object? append, Action<PartFile> change, CancellationToken cancellation = default) => file.InTurn(() =>
        file.Use(
            parts =>
            {
                if (append is not null && file.Appender != append)
                    throw ErrorReason.PartConflict.Because("a newer request writes to this upload");
                change(parts);
                return true;
            },
            cancellation));

    private void Stage(PartFile parts, long offset, ReadOnlySpan<byte> bytes)
    {
        if (offset + bytes.Length > parts.Size) throw ErrorReason.InvalidArgument.Because($"the upload has only {parts.Size} bytes");
        for (var part = (int)(offset / Part.Bytes); Part.Offset(part) < offset + bytes.Length; part++)
        {
            if (parts.Recorded(part).Length > Math.Max(0, offset - Part.Offset(part)))
                throw ErrorReason.PartConflict.Because($"the upload has other bytes in the part at {Part.Offset(part)}");
        }

        stores.RequireRoom(parts, bytes.Length);
        parts.Stage(offset, bytes);
    }
}
