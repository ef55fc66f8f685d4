using System.Buffers;
using System.Collections;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Vivim.Protocol;
using Vivim.Protocol.Content;

namespace Vivim.Storage.Content;

/// <summary>
/// A file that is still arriving. A second file, the index, records the length and checksum of each part and the hash of each whole leaf.
/// A part is recorded after its bytes are written, so a killed process loses only the part in progress.
/// After a power loss, <see cref="Check"/> forgets the parts whose bytes never reached the disk.
/// One writer at a time may use a file. <see cref="Sync"/> may run beside the writer.
/// </summary>
public sealed class PartFile : IDisposable
{
    private const string IndexSuffix = ".parts";

    private static readonly int EntryBytes = Unsafe.SizeOf<LeafEntry>();

    private readonly FileStream data;
    private readonly FileStream index;

    /// <summary>Opens a file that <see cref="Create"/> has made.</summary>
    /// <param name="size">The bytes of the whole file.</param>
    /// <exception cref="FileNotFoundException">The file or its index is gone.</exception>
    public PartFile(string path, long size)
    {
        (Path, Size) = (path, size);
        data = Open(path, FileMode.Open);
        try
        {
            index = Open(path + IndexSuffix, FileMode.Open);
        }
        catch
        {
            data.Dispose();
            throw;
        }
    }

    public string Path { get; }

    /// <summary>The bytes of the whole file.</summary>
    public long Size { get; }

    private SafeFileHandle Data => data.SafeFileHandle;

    /// <summary>Durably creates an empty file with its index. Keeps a file that exists already.</summary>
    public static void Create(string path)
    {
        Open(path, FileMode.OpenOrCreate).Dispose();
        Open(path + IndexSuffix, FileMode.OpenOrCreate).Dispose();
        DurableFile.SyncFolder(System.IO.Path.GetDirectoryName(path)!);
    }

    /// <summary>Deletes whatever remains of a file and its index.</summary>
    /// <returns>The length of the deleted file in bytes.</returns>
    public static long Delete(string path)
    {
        var length = new FileInfo(path) is { Exists: true } file ? file.Length : 0;
        File.Delete(path);
        File.Delete(path + IndexSuffix);
        return length;
    }

    /// <summary>The paths of the files in a folder, including those of which only the index remains.</summary>
    public static IEnumerable<string> In(string folder) =>
        Directory.GetFiles(folder).Select(path => path.EndsWith(IndexSuffix, StringComparison.Ordinal) ? path[..^IndexSuffix.Length] : path)
            .Distinct();

    /// <summary>The recorded length of a part in bytes, and the checksum of these bytes.</summary>
    public (int Length, uint Checksum) Recorded(int part)
    {
        var entry = ReadEntry(part / Part.PerLeaf).Parts[part % Part.PerLeaf];
        return (entry.Length, entry.Checksum);
    }

    /// <summary>Reads what has arrived.</summary>
    public UploadProgress Progress()
    {
        var (entries, parts) = (ReadEntries(), new BitArray(Part.Count(Size)));
        long? gap = null;
        for (var part = 0; part < parts.Length; part++)
        {
            var length = entries[part / Part.PerLeaf].Parts[part % Part.PerLeaf].Length;
            parts[part] = length == Part.Size(Size, part);
            if (!parts[part]) gap ??= Part.Offset(part) + length;
        }

        return new UploadProgress(gap ?? Size, parts);
    }

    /// <summary>Writes bytes that do not count until <see cref="Record(int, int)"/> is called.</summary>
    public void Stage(long offset, ReadOnlySpan<byte> bytes) => RandomAccess.Write(Data, bytes, offset);

    /// <summary>Records the first <paramref name="length"/> staged bytes of a part.</summary>
    public void Record(int part, int length) => Record(part, length, Read(Part.Offset(part), length, Part.Checksum));

    /// <summary>Records the first <paramref name="length"/> staged bytes of a part, whose checksum the caller knows.</summary>
    public void Record(int part, int length, uint checksum)
    {
        var leaf = part / Part.PerLeaf;
        var entry = ReadEntry(leaf);
        // The new record replaces an acknowledged one, so its bytes must reach the disk first.
        if (entry.Parts[part % Part.PerLeaf].Length > 0) RandomAccess.FlushToDisk(Data);
        entry.Parts[part % Part.PerLeaf] = new PartEntry(length, checksum);
        WriteEntry(leaf, entry);
    }

    /// <summary>Writes and records a whole leaf.</summary>
    public void WriteLeaf(int leaf, ReadOnlySpan<byte> bytes)
    {
        Stage(UnixFs.LeafOffset(leaf), bytes);
        for (var part = leaf * Part.PerLeaf; part < Math.Min((leaf + 1) * Part.PerLeaf, Part.Count(Size)); part++)
        {
            Record(part, Part.Size(Size, part));
        }
    }

    /// <summary>Makes all recorded parts durable.</summary>
    public void Sync()
    {
        RandomAccess.FlushToDisk(Data);
        RandomAccess.FlushToDisk(index.SafeFileHandle);
    }

    /// <summary>The leaves of which any part is recorded.</summary>
    public List<int> BegunLeaves() => [.. ReadEntries().Index().Where(entry => entry.Item.Bytes != 0).Select(entry => entry.Index)];

    /// <summary>Forgets the parts of a leaf whose bytes do not match their records.</summary>
    public void Check(int leaf)
    {
        var entry = ReadEntry(leaf);
        for (var i = 0; i < Part.PerLeaf; i++)
        {
            if (!IsIntact((leaf * Part.PerLeaf) + i, entry.Parts[i])) entry.Parts[i] = default;
        }

        WriteEntry(leaf, entry);
    }

    /// <summary>The file's tree, or null while a part is missing.</summary>
    public FileTree? Tree() =>
        Progress().Offset < Size ? null : new FileTree(Size, Size == 0 ? [Hash256.Of([])] : ReadEntries().Select(entry => entry.Hash));

    /// <summary>The checksum of each part.</summary>
    public uint[] Checksums()
    {
        var entries = ReadEntries();
        return [.. Enumerable.Range(0, Part.Count(Size)).Select(part => entries[part / Part.PerLeaf].Parts[part % Part.PerLeaf].Checksum)];
    }

    /// <summary>Reads recorded bytes.</summary>
    public byte[] Read(long offset, int length) => Read(offset, length, static bytes => bytes.ToArray());

    public void Dispose()
    {
        data.Dispose();
        index.Dispose();
    }

    private static FileStream Open(string path, FileMode mode) =>
        new(path, mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);

    private bool IsIntact(int part, PartEntry entry) =>
        entry.Length > 0 && entry.Length <= Part.Size(Size, part) && Read(Part.Offset(part), entry.Length, Part.Checksum) == entry.Checksum;

    private T Read<T>(long offset, int length, Func<ReadOnlySpan<byte>, T> use)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(length);
        try
        {
            return use(buffer.AsSpan(0, RandomAccess.Read(Data, buffer.AsSpan(0, length), offset)));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private LeafEntry[] ReadEntries()
    {
        var entries = new LeafEntry[UnixFs.LeafCount(Size)];
        RandomAccess.Read(index.SafeFileHandle, MemoryMarshal.AsBytes(entries.AsSpan()), 0);
        return entries;
    }

    private LeafEntry ReadEntry(int leaf)
    {
        var entry = default(LeafEntry);
        RandomAccess.Read(index.SafeFileHandle, MemoryMarshal.AsBytes(new Span<LeafEntry>(ref entry)), (long)leaf * EntryBytes);
        return entry;
    }

    /// <summary>Hashes a leaf as soon as it is whole, so that completing a large file takes no time.</summary>
    private void WriteEntry(int leaf, LeafEntry entry)
    {
        var size = UnixFs.LeafSize(Size, leaf);
        entry.Hash = entry.Bytes == size ? Read(UnixFs.LeafOffset(leaf), size, Hash256.Of) : default;
        RandomAccess.Write(index.SafeFileHandle, MemoryMarshal.AsBytes(new ReadOnlySpan<LeafEntry>(in entry)), (long)leaf * EntryBytes);
    }

    private readonly record struct PartEntry(int Length, uint Checksum);

    [InlineArray(Part.PerLeaf)]
    private struct PartEntries
    {
        private PartEntry first;
    }

    /// <summary>64 bytes, so that no entry spans two sectors.</summary>
    private struct LeafEntry
    {
        public PartEntries Parts;
        public Hash256 Hash;

        public readonly long Bytes => (long)Parts[0].Length + Parts[1].Length + Parts[2].Length + Parts[3].Length;
    }
}
