using System.Buffers.Binary;
using Vivim.Protocol;

namespace Vivim.Storage.Sqlite;

/// <summary>The first page of a SQLite file, read without SQLite (https://sqlite.org/fileformat.html).</summary>
internal sealed class FileHeader(byte[] page)
{
    /// <summary>Where the header says how many bytes are free at the end of each page.</summary>
    public const int ReservedAt = 20;

    private const int UserVersionAt = 60;

    /// <summary>The schema's version. The write-ahead log may hold a later one.</summary>
    public int UserVersion => BinaryPrimitives.ReadInt32BigEndian(page.AsSpan(UserVersionAt));

    /// <summary>Whether the page ends in a valid checksum.</summary>
    public bool HasChecksum => PageChecksum.Holds(page, 0);

    /// <summary>Whether the file was written without page checksums.</summary>
    public bool PredatesChecksums
    {
        get
        {
            if (page[ReservedAt] != 0 || UserVersion != 0) return false;
            // One flipped bit would make a current file look old. Its checksum gives that away.
            byte[] repaired = [.. page];
            repaired[ReservedAt] = PageChecksum.Size;
            return !PageChecksum.Holds(repaired, 0);
        }
    }

    /// <summary>Reads the header, or returns null if the file is missing or no database.</summary>
    /// <remarks>This process must not have the database open: closing any descriptor drops its POSIX locks.</remarks>
    public static FileHeader? Read(string path)
    {
        if (!File.Exists(path)) return null;
        using var file = RegularFile.Open(path);
        var page = new byte[PageScrub.PageSize];
        var length = file.ReadAtLeast(page, page.Length, throwOnEndOfStream: false);
        return length == page.Length && page.AsSpan().StartsWith("SQLite format 3\0"u8) ? new FileHeader(page) : null;
    }
}
