using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Vivim.Ledger.Storage;
using Vivim.Protocol;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// The log that a killed process leaves beside a database. SQLite reads it up to the first frame with a bad checksum, and silently discards
/// the rest. That is right for an interrupted write, but wrong if a bit has flipped in the middle. The cases can be distinguished: no
/// commit comes after an interrupted write, because each commit reaches the disk before the next begins.
/// </summary>
public static class WriteAheadLog
{
    private const int HeaderSize = 32;
    private const int FrameHeaderSize = 24;

    /// <summary>Sees that all that was committed will be read. To be asked before anybody opens the database.</summary>
    /// <param name="database">Path of the database; it may have no log.</param>
    /// <exception cref="DataDamagedException">Commits would be lost.</exception>
    public static void Require(string database)
    {
        var path = database + "-wal";
        // SQLite drops the log of an empty database: an operator has put that in the place of a damaged one.
        if (!File.Exists(path) || new FileInfo(database) is { Exists: true, Length: 0 }) return;
        using var log = RegularFile.Open(path);
        if (FirstLost(log) is not { } frame) return;
        throw DataDamage.Report(
            database, $"frame {frame} of its log {Path.GetFileName(path)} is not as it was written, and commits follow it");
    }

    /// <summary>The first frame, from 1, that is not as it was written though a later commit is there; null where there is none.</summary>
    internal static long? FirstLost(Stream log)
    {
        var header = new byte[HeaderSize];
        if (log.ReadAtLeast(header, HeaderSize, throwOnEndOfStream: false) < HeaderSize) return null;
        var frame = new byte[FrameHeaderSize + PageScrub.PageSize];
        // A log is begun anew from its start with other salts; what has others is of the time before.
        ulong? salts = Holds(header) ? Salts(header.AsSpan(16)) : null;
        long? broken = salts is null ? 1 : null;
        var isCommitted = false;
        var sum = Sum(header.AsSpan(24));
        for (var number = 1L; log.ReadAtLeast(frame, frame.Length, throwOnEndOfStream: false) == frame.Length; number++)
        {
            // Where the log's own header is damaged, the first frame tells the salts.
            salts ??= Salts(frame.AsSpan(8));
            var isOfThisLog = Salts(frame.AsSpan(8)) == salts;
            var holds = isOfThisLog && Add(Add(sum, frame.AsSpan(0, 8)), frame.AsSpan(FrameHeaderSize)) == Sum(frame.AsSpan(16));
            if (broken is null && !holds) broken = number;
            else if (isCommitted && holds) return broken;
            isCommitted |= broken is not null && isOfThisLog && BinaryPrimitives.ReadUInt32BigEndian(frame.AsSpan(4)) != 0;
            sum = Sum(frame.AsSpan(16));
        }

        return null;
    }

    private static bool Holds(ReadOnlySpan<byte> header) => Add((0, 0), header[..24]) == Sum(header[24..]);

    private static ulong Salts(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadUInt64BigEndian(bytes);

    private static (uint, uint) Sum(ReadOnlySpan<byte> bytes) =>
        (BinaryPrimitives.ReadUInt32BigEndian(bytes), BinaryPrimitives.ReadUInt32BigEndian(bytes[4..]));

    /// <summary>SQLite's checksum of a log, which goes on from frame to frame.</summary>
    private static (uint, uint) Add((uint First, uint Second) sum, ReadOnlySpan<byte> bytes)
    {
        var (first, second) = sum;
        var words = MemoryMarshal.Cast<byte, uint>(bytes);
        for (var i = 0; i < words.Length; i += 2)
        {
            first += words[i] + second;
            second += words[i + 1] + first;
        }

        return (first, second);
    }
}
