using System.Data;
using System.Runtime.InteropServices;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Content;

/// <summary>What a node has of a file.</summary>
public enum Holding : byte
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>A copy in which damage was found. Its other leaves may still be good.</summary>
    Damaged,

    /// <summary>A copy of the right length in which no damage was found.</summary>
    Whole,
}

/// <summary>
/// The complete files of one node. The database holds each file's leaf hashes, and the bytes of a small file.
/// A larger file lies in the folder as it is, named by its CID. The store does not verify what it reads.
/// Reads are thread-safe. The caller must not add and delete the same file at once.
/// </summary>
public sealed class FileStore(ContentDatabase database, string folder)
{
    /// <summary>A file up to this size lives in the database, where it wastes neither an inode nor a sync.</summary>
    public const int InlineBytes = 16 << 10;

    /// <summary>The path of a file that is not inline.</summary>
    public string PathOf(Cid cid) => Path.Combine(folder, cid.ToString());

    /// <summary>Finds a file's entry, even if its bytes are gone.</summary>
    public ContentFile? Find(Cid cid) => Read("WHERE cid = @p0", cid.ToString()).SingleOrDefault();

    /// <summary>Lists the entries in the order of their CIDs.</summary>
    /// <param name="after">The last file of the previous page, or null.</param>
    public List<ContentFile> List(Cid? after, int limit) => Read("WHERE cid > @p0 ORDER BY cid LIMIT @p1", after?.ToString() ?? "", limit);

    /// <summary>The number of entries, and the sum of their sizes in bytes.</summary>
    public (long Files, long Bytes) Total() =>
        database.Query(
            "SELECT count(*) AS files, coalesce(sum(size), 0) AS bytes FROM file",
            row => (row.GetInt64("files"), row.GetInt64("bytes")))[0];

    /// <summary>Looks at the disk, so that a file that somebody has deleted or cut does not count.</summary>
    public Holding HoldingOf(Cid cid)
    {
        var rows = database.Query(
            "SELECT size, is_damaged FROM file WHERE cid = @p0",
            row => (Size: row.GetInt64("size"), IsDamaged: row.GetBoolean("is_damaged")),
            $"{cid}");
        if (rows is not [var entry]) return Holding.None;
        var length = entry.Size <= InlineBytes ? entry.Size : new FileInfo(PathOf(cid)) is { Exists: true } file ? file.Length : -1;
        return length < 0 ? Holding.None : length != entry.Size || entry.IsDamaged ? Holding.Damaged : Holding.Whole;
    }

    /// <summary>What a file's bytes must match, or null if the file has no entry.</summary>
    public FileIndex? IndexOf(Cid cid)
    {
        var rows = database.Query(
            "SELECT size, leaves, checksums FROM file WHERE cid = @p0",
            row => (row.GetInt64("size"), (byte[])row["leaves"], (byte[])row["checksums"]),
            $"{cid}");
        if (rows is not [var (size, leaves, checksums)]) return null;
        var tree = new FileTree(size, MemoryMarshal.Cast<byte, Hash256>(leaves).ToArray());
        return tree.Cid == cid && checksums.Length == sizeof(uint) * Part.Count(size)
            ? new FileIndex(tree, MemoryMarshal.Cast<byte, uint>(checksums).ToArray())
            : null;
    }

    /// <summary>Some of the files that contain a block.</summary>
    public List<Cid> FilesWith(Cid block) =>
        database.Query("SELECT file FROM block WHERE cid = @p0 LIMIT 8", row => Cid.Parse(row.GetString(0)), block.ToString());

    /// <summary>The bytes of a file that lives in the database, or null.</summary>
    public byte[]? ReadInline(Cid cid) =>
        database.Query("SELECT bytes FROM file WHERE cid = @p0 AND is_inline", row => (byte[])row[0], $"{cid}").SingleOrDefault();

    /// <summary>Reads a leaf.</summary>
    /// <param name="into">At least as long as the leaf, and at most <see cref="UnixFs.LeafBytes"/>.</param>
    /// <returns>The bytes read, or null if the file is not here or cannot be read.</returns>
    public int? ReadLeaf(Cid cid, int leaf, Span<byte> into)
    {
        if (cid.Codec == CidCodec.Raw && ReadInline(cid) is { } inline) return inline.AsSpan().TryCopyTo(into) ? inline.Length : null;
        try
        {
            using var file = RegularFile.Open(PathOf(cid));
            return RandomAccess.Read(file.SafeFileHandle, into, UnixFs.LeafOffset(leaf));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Another node may have the leaf. The reader reports the failure if none has.
            return null;
        }
    }

    /// <summary>
    /// Durably stores a whole part file, which must be synced unless it is small, in place of any earlier copy.
    /// The rename follows the entry.
    /// So after a crash, either the stored file or the part file has the bytes. The caller deletes what remains of the part file.
    /// </summary>
    /// <param name="alongside">A write that shares the entry's commit, or null.</param>
    public ContentFile Add(FileTree tree, PartFile parts, Action<Sql>? alongside = null)
    {
        var isInline = tree.Size <= InlineBytes;
        var start = parts.Read(0, (int)Math.Min(tree.Size, InlineBytes));
        var file = new ContentFile(tree.Cid, tree.Size, MediaType.Of(start));
        var checksums = parts.Checksums();
        database.Transact(sql =>
        {
            WriteEntry(sql, file, new FileIndex(tree, checksums), isInline ? start : []);
            alongside?.Invoke(sql);
        });
        if (!isInline)
        {
            File.Move(parts.Path, PathOf(tree.Cid), overwrite: true);
            DurableFile.SyncFolder(folder);
        }

        // Only now, or a crash would leave an earlier, damaged copy counted as whole.
        Mark(tree.Cid, isDamaged: false);
        return file;
    }

    /// <summary>Stores a file of at most <see cref="InlineBytes"/> that is not empty, within a transaction of the database.</summary>
    /// <param name="cid">The CID of the bytes.</param>
    /// <returns>False if it has replaced an earlier copy.</returns>
    public static bool AddInline(Sql sql, Cid cid, byte[] bytes)
    {
        var isNew = sql.Execute("UPDATE file SET is_damaged = 0 WHERE cid = @p0", $"{cid}") == 0;
        var index = new FileIndex(new FileTree(bytes.Length, [cid.Digest]), [Part.Checksum(bytes)]);
        WriteEntry(sql, new ContentFile(cid, bytes.Length, MediaType.Of(bytes)), index, bytes);
        return isNew;
    }

    /// <summary>Records whether a copy is damaged.</summary>
    public void Mark(Cid cid, bool isDamaged) =>
        database.Execute("UPDATE file SET is_damaged = @p1 WHERE cid = @p0 AND is_damaged != @p1", cid.ToString(), isDamaged);

    /// <summary>Deletes a file. The bytes go first, so a crash leaves no bytes without an entry.</summary>
    public void Delete(Cid cid)
    {
        File.Delete(PathOf(cid));
        database.Transact(sql => sql.Execute("DELETE FROM block WHERE file = @p0; DELETE FROM file WHERE cid = @p0", cid.ToString()));
    }

    /// <inheritdoc cref="Tables.SqlDatabase.Purge"/>
    public void Purge() => database.Purge();

    /// <inheritdoc cref="Tables.SqlDatabase.TryPurge"/>
    public bool TryPurge() => database.TryPurge();

    private static void WriteEntry(Sql sql, ContentFile file, FileIndex index, byte[] inline)
    {
        var cid = file.Cid.ToString();
        byte[] leaves = [.. MemoryMarshal.AsBytes<Hash256>([.. index.Tree.Leaves])];
        byte[] checksums = [.. MemoryMarshal.AsBytes<uint>([.. index.Checksums])];
        sql.Execute(
            "INSERT INTO file (cid, size, media_type, is_damaged, is_inline, leaves, checksums, bytes) "
            + "VALUES (@p0, @p1, @p2, 0, @p3, @p4, @p5, @p6) "
            + "ON CONFLICT DO UPDATE SET size = @p1, leaves = @p4, checksums = @p5, bytes = @p6",
            cid, file.Size, file.MediaType, file.Size <= InlineBytes, leaves, checksums, inline);
        foreach (var block in index.Tree.Blocks)
        {
            sql.Execute("INSERT OR IGNORE INTO block (cid, file) VALUES (@p0, @p1)", block.Cid.ToString(), cid);
        }
    }

    private List<ContentFile> Read(string clause, params object[] values) => database.Query(
        $"SELECT cid, size, media_type FROM file {clause}",
        row => new ContentFile(Cid.Parse(row.GetString("cid")), row.GetInt64("size"), row.GetString("media_type")),
        values);
}
