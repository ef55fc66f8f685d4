namespace Vivim.Protocol.Media;

/// <summary>Overwrites the Exif, XMP and vendor items of a HEIC or AVIF picture (ISO/IEC 14496-12 §8.11).</summary>
internal static class HeifItems
{
    private const int MaxItems = 10_000;
    private const int MaxEntryBytes = 1_024;
    private const int MaxPaddedBytes = 32 << 10;

    /// <summary>An Exif item begins with the offset of its TIFF header.</summary>
    private static readonly byte[] ExifStart = [0, 0, 0, (byte)Exif.Prefix.Length, .. Exif.Prefix];

    private static readonly byte[] EmptyXmp = [.. "<x:xmpmeta xmlns:x=\"adobe:ns:meta/\"/>"u8];

    public static void Erase(FileEdits file, IsoBox meta)
    {
        var boxes = meta.ListChildren(file, IsoBox.VersionSize).Take(MaxItems).ToLookup(box => box.Type);
        if (boxes["iinf"].ToList() is not [var info] || boxes["iloc"].ToList() is not [var locations])
        {
            throw new InvalidDataException("the picture lacks its list of items");
        }

        EraseExtents(file, locations, FindMetadata(file, info), boxes["idat"].FirstOrDefault().Body);
    }

    /// <returns>What to write in place of each item that is metadata, by the item's id.</returns>
    private static Dictionary<long, byte[]> FindMetadata(FileEdits file, IsoBox info)
    {
        var found = new Dictionary<long, byte[]>();
        var countSize = file.Read(info.Body, 1)[0] == 0 ? 2 : 4;
        foreach (var entry in info.ListChildren(file, IsoBox.VersionSize + countSize))
        {
            var fields = new Fields(file, entry);
            if (fields.Version < 2 || found.Count == MaxItems) throw new InvalidDataException("an item has no type");
            var id = fields.Read(fields.Version == 2 ? 2 : 4);
            var type = file.Read(fields.Position + 2, 4);
            if (type.SequenceEqual("Exif"u8)) found[id] = ExifStart;
            else if (type.SequenceEqual("mime"u8) && IsXmp(file, entry)) found[id] = EmptyXmp;
            else if (type.SequenceEqual("mime"u8)) file.IsIncomplete = true;
            else if (type.SequenceEqual("uri "u8)) found[id] = [];
        }

        return found;
    }

    /// <param name="itemData">Where the content of the box <c>idat</c> begins.</param>
    private static void EraseExtents(FileEdits file, IsoBox locations, Dictionary<long, byte[]> metadata, long itemData)
    {
        var fields = new Fields(file, locations);
        var sizes = (int)fields.Read(2);
        var offsetSize = sizes >> 12;
        var lengthSize = sizes >> 8 & 15;
        var baseSize = sizes >> 4 & 15;
        var indexSize = fields.Version > 0 ? sizes & 15 : 0;
        var idSize = fields.Version < 2 ? 2 : 4;
        if (lengthSize == 0) throw new InvalidDataException("the items have no lengths");

        for (var items = fields.Read(idSize); items > 0; items--)
        {
            var replacement = metadata.GetValueOrDefault(fields.Read(idSize));
            var method = fields.Version > 0 ? fields.Read(2) & 15 : 0;
            var isElsewhere = fields.Read(2) != 0 || method > 1 || (method == 1 && itemData == 0);
            var origin = fields.Read(baseSize) + (method == 1 ? itemData : 0);
            for (var extents = fields.Read(2); extents > 0; extents--)
            {
                fields.Read(indexSize);
                var offset = origin + fields.Read(offsetSize);
                var length = fields.Read(lengthSize);
                if (replacement is null) continue;
                if (isElsewhere || length == 0) file.IsIncomplete = true;
                else file.Overwrite(offset, length, Fit(replacement, file, offset, length));
                replacement = [];
            }
        }
    }

    private static bool IsXmp(FileEdits file, IsoBox entry) =>
        file.Read(entry.Body, (int)Math.Min(entry.End - entry.Body, MaxEntryBytes)).IndexOf("xml"u8) >= 0;

    /// <summary>
    /// Keeps an item valid for its readers: Exif with its orientation, and XMP with spaces up to its length.
    /// </summary>
    private static byte[] Fit(byte[] replacement, FileEdits file, long offset, long length)
    {
        if (replacement == ExifStart) return ReduceExif(file, offset, length);
        if (replacement != EmptyXmp || length < EmptyXmp.Length || length > MaxPaddedBytes) return replacement;
        return [.. EmptyXmp, .. Enumerable.Repeat((byte)' ', (int)length - EmptyXmp.Length)];
    }

    private static byte[] ReduceExif(FileEdits file, long offset, long length)
    {
        var item = file.Read(offset, (int)Math.Clamp(length, 4, Exif.MaxBytesRead));
        byte[] reduced = [.. ExifStart, .. Exif.KeepOrientation(item[4..]) ?? Exif.Empty];
        return reduced.Length <= length ? reduced : [.. ExifStart, .. Exif.Empty];
    }

    /// <summary>Reads the big-endian numbers of a box that has a version.</summary>
    private sealed class Fields(FileEdits file, IsoBox box)
    {
        public int Version { get; } = file.Read(box.Body, 1)[0];

        public long Position { get; private set; } = box.Body + IsoBox.VersionSize;

        public long Read(int size)
        {
            if (size > 8 || Position + size > box.End) throw new InvalidDataException("a box is cut short");
            var value = 0L;
            foreach (var next in file.Read(Position, size)) value = value << 8 | next;
            Position += size;
            return value;
        }
    }
}
