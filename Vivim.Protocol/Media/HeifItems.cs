namespace Vivim.Protocol.Media;

/// <summary>
/// Keeps the pictures of a HEIC or AVIF file, with the properties that show them (ISO/IEC 23008-12). All other items are
/// overwritten. They stay in the lists, so Exif and XMP become empty ones that their readers accept.
/// </summary>
internal static class HeifItems
{
    private const int MaxEntryBytes = 1_024;
    private const int MaxPaddedBytes = 1 << 20;
    private const string Xmp = "XMP";

    private static readonly string[] Pictures = ["hvc1", "av01", "avc1", "grid", "iden", "iovl", "tmap"];

    private static readonly string[] Properties =
    [
        "hvcC", "av1C", "avcC", "ispe", "pixi", "colr", "irot", "imir", "clap", "pasp", "auxC", "rloc",
        "clli", "mdcv", "amve", "a1op", "a1lx", "lsel",
    ];

    /// <summary>An Exif item begins with the offset of its TIFF header.</summary>
    private static readonly byte[] ExifStart = [0, 0, 0, (byte)Exif.Prefix.Length, .. Exif.Prefix];

    private static readonly byte[] EmptyXmp = [.. "<x:xmpmeta xmlns:x=\"adobe:ns:meta/\"/>"u8];

    /// <summary>A movie may have a box of the same type, with its tags.</summary>
    public static bool IsListOfPictures(IsoBox box) =>
        box.Type == "meta"
        && IsoBox.TryRead(box.File, box.Body + IsoBox.VersionSize, box.End) is { Type: "hdlr" } handler
        && MovieTracks.ReadKind(handler) == "pict";

    /// <returns>The box within <paramref name="meta"/> that holds items' data, if there is one.</returns>
    public static IsoBox? Clean(IsoBox meta, UsedBytes used)
    {
        const int Skipped = IsoBox.VersionSize;
        meta.KeepOnly(["hdlr", "dinf", "pitm", "iloc", "iinf", "iref", "iprp", "idat", "grpl"], Skipped);
        MovieTracks.ClearName(meta.Get("hdlr", Skipped));
        MovieTracks.CleanLocations(meta.Find("dinf", Skipped));
        var properties = meta.Get("iprp", Skipped);
        properties.KeepOnly(["ipco", "ipma"]);
        properties.Get("ipco").KeepOnly(Properties);

        var types = ReadTypes(meta.Get("iinf", Skipped));
        var primary = meta.Get("pitm", Skipped);
        var shown = types.GetValueOrDefault(primary.ReadNumber(Skipped, primary.Version == 0 ? 2 : 4));
        if (!Pictures.Contains(shown)) throw TrackFormat.RefuseCodec();

        var itemData = meta.Find("idat", Skipped);
        foreach (var (id, start, length) in ListExtents(meta.Get("iloc", Skipped), itemData))
        {
            var type = types.GetValueOrDefault(id);
            var isMetadata = !Pictures.Contains(type);
            used.Add(start, length);
            if (!isMetadata) continue;
            meta.File.Overwrite(start, start + length, Reduce(type, meta.File, start, length));
            // The item's further extents get only zeros.
            types.Remove(id);
        }

        return itemData;
    }

    /// <summary>Returns each item's type by its id, and overwrites its name with spaces.</summary>
    private static Dictionary<long, string> ReadTypes(IsoBox list)
    {
        var file = list.File;
        var types = new Dictionary<long, string>();
        foreach (var entry in list.KeepOnly(["infe"], IsoBox.VersionSize + (list.Version == 0 ? 2 : 4)))
        {
            var idSize = entry.Version == 2 ? 2 : 4;
            var nameAt = entry.Body + IsoBox.VersionSize + idSize + 6;
            FileEdits.RequireIntact(entry.Version >= 2 && entry.End - nameAt is >= 0 and <= MaxEntryBytes);
            var texts = file.ReadText(nameAt, (int)(entry.End - nameAt)).Split('\0');
            file.Replace(nameAt, nameAt + texts[0].Length, CreateSpaces(texts[0].Length));

            var type = file.ReadText(nameAt - 4, 4);
            if (type == "jpeg") throw TrackFormat.RefuseCodec();
            var isXmp = type == "mime" && texts is [_, "application/rdf+xml", ..];
            types[entry.ReadNumber(IsoBox.VersionSize, idSize)] = isXmp ? Xmp : type;
        }

        return types;
    }

    /// <summary>Reads where the parts of each item lie (ISO/IEC 14496-12 §8.11.3).</summary>
    private static IEnumerable<(long Id, long Start, long Length)> ListExtents(IsoBox locations, IsoBox? itemData)
    {
        var version = locations.Version;
        var fields = new IsoFields(locations);
        var sizes = (int)fields.Read(2);
        var idSize = version < 2 ? 2 : 4;
        for (var items = fields.Read(idSize); items > 0; items--)
        {
            var id = fields.Read(idSize);
            var method = version > 0 ? fields.Read(2) & 15 : 0;
            // The data reference, all of which name this file.
            fields.Read(2);
            FileEdits.RequireIntact(method == 0 || (method == 1 && itemData is not null));
            var origin = fields.Read((sizes >> 4) & 15) + (method == 0 ? 0 : itemData!.Body);
            for (var extents = fields.Read(2); extents > 0; extents--)
            {
                fields.Read(version > 0 ? sizes & 15 : 0);
                var start = origin + fields.Read(sizes >> 12);
                var length = fields.Read((sizes >> 8) & 15);
                FileEdits.RequireIntact(length > 0);
                yield return (id, start, length);
            }
        }
    }

    /// <summary>Returns what an item of metadata is to begin with.</summary>
    private static byte[] Reduce(string? type, FileEdits file, long start, long length)
    {
        if (type == Xmp && length >= EmptyXmp.Length && length <= MaxPaddedBytes)
        {
            return [.. EmptyXmp, .. CreateSpaces((int)length - EmptyXmp.Length)];
        }

        if (type != "Exif" || length < ExifStart.Length + Exif.Empty.Length) return [];
        var kept = Exif.KeepOrientation(file, start + 4, length - 4);
        var fits = kept is not null && ExifStart.Length + kept.Length <= length;
        return [.. ExifStart, .. fits ? kept : Exif.Empty];
    }

    private static byte[] CreateSpaces(int count) => [.. Enumerable.Repeat((byte)' ', count)];
}
