namespace Vivim.Protocol.Media;

/// <summary>
/// Erases the metadata of HEIC, AVIF, MP4, MOV and M4A files in place. Their orientation is no part of it:
/// a picture has it in a property, and a video in its track's matrix.
/// </summary>
internal static class IsoMetadata
{
    private const int MaxDescriptionBytes = 64 << 10;

    /// <summary>Vendors put XMP, trailers and whole videos into other boxes at the top level.</summary>
    private static readonly HashSet<string> Needed =
        ["ftyp", "mdat", "moof", "mfra", "sidx", "ssix", "styp", "pdin", "wide"];

    public static void Remove(FileEdits file)
    {
        var isPicture = Content.MediaType.Of(file.ReadAtMost(0, Content.MediaType.HeaderBytes))
            .StartsWith("image/", StringComparison.Ordinal);
        foreach (var box in IsoBox.List(file, 0, file.Length))
        {
            if (box.Type == "moov") CleanMovie(file, box);
            else if (box.Type == "meta" && isPicture) HeifItems.Erase(file, box);
            else if (!Needed.Contains(box.Type)) box.Erase(file);
        }
    }

    private static void CleanMovie(FileEdits file, IsoBox movie)
    {
        foreach (var box in movie.ListChildren(file))
        {
            CleanBox(file, box);
            if (box.Type != "trak") continue;
            foreach (var part in box.ListChildren(file))
            {
                CleanBox(file, part);
                if (part.Type == "mdia") CleanMedia(file, part);
            }
        }
    }

    private static void CleanMedia(FileEdits file, IsoBox media)
    {
        foreach (var box in media.ListChildren(file))
        {
            CleanBox(file, box);
            // A drone or an action camera records its route as samples, in a track of subtitles or of data.
            if (box.Type == "hdlr" && !IsHarmlessTrack(file, media, file.Read(box.Body + 8, 4))) file.IsIncomplete = true;
        }
    }

    private static void CleanBox(FileEdits file, IsoBox box)
    {
        if (box.Type is "udta" or "meta" or "uuid" or "free" or "skip") box.Erase(file);
        if (box.Type is "mvhd" or "tkhd" or "mdhd")
        {
            // The times of creation and of change: 32 bits each in version 0, and 64 in version 1.
            var length = file.Read(box.Body, 1)[0] == 0 ? 8 : 16;
            file.Overwrite(box.Body + IsoBox.VersionSize, length, []);
        }
    }

    private static bool IsHarmlessTrack(FileEdits file, IsoBox media, ReadOnlySpan<byte> handler)
    {
        var kind = System.Text.Encoding.Latin1.GetString(handler);
        if (kind is "soun" or "pict" or "auxv" or "tmcd") return true;

        var descriptions = Find(Find(Find([media], "minf"), "stbl"), "stsd").ToList();
        if (descriptions is not [var only] || only.End - only.Body > MaxDescriptionBytes) return false;
        var description = file.Read(only.Body, (int)(only.End - only.Body));
        // Each frame of Motion JPEG is a file with metadata of its own.
        if (kind == "vide") return description.IndexOf("jpeg"u8) < 0 && description.IndexOf("mjp"u8) < 0;

        // Every iPhone video has tracks of keyed data, such as its orientation. Their description names the keys.
        return description.IndexOf("mebx"u8) >= 0 && description.IndexOf("location"u8) < 0;

        IEnumerable<IsoBox> Find(IEnumerable<IsoBox> parents, string type) =>
            parents.SelectMany(parent => parent.ListChildren(file)).Where(child => child.Type == type);
    }
}
