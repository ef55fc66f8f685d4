namespace Vivim.Protocol.Media;

/// <summary>
/// Keeps a movie's tracks of pictures and sound, and in them the boxes that a player needs (ISO/IEC 14496-12 §8).
/// All other tracks go: a drone or an action camera records its route as subtitles or as data.
/// </summary>
internal static class MovieTracks
{
    /// <summary>Where a handler's kind ends. Its maker and its name follow.</summary>
    private const int HandlerSize = 12;

    /// <summary>The version, the flags and the count, which precede the entries of a list.</summary>
    private const int ListHeaderSize = 8;

    private const int SelfContainedFlag = 1;

    private static readonly string[] Tables =
        ["stsd", "stts", "ctts", "cslg", "stsc", "stsz", "stco", "co64", "stss", "stps", "sdtp", "sgpd", "sbgp"];

    public static void Clean(IsoBox movie, List<IsoBox> fragments, UsedBytes used)
    {
        var formats = new Dictionary<long, TrackFormat>();
        foreach (var track in movie.KeepOnly(["mvhd", "trak", "mvex"]).Where(box => box.Type == "trak"))
        {
            var kind = ReadKind(track.Get("mdia").Get("hdlr"));
            if (kind is "vide" or "soun" or "pict" or "auxv")
            {
                var header = track.Get("tkhd");
                var id = header.ReadNumber(IsoBox.VersionSize + ClearTimes(header), 4);
                formats[id] = CleanTrack(track, isSound: kind == "soun", used);
            }
            else
            {
                track.Erase();
            }
        }

        FileEdits.RequireIntact(formats.Count > 0);
        ClearTimes(movie.Get("mvhd"));
        MovieFragments.Clean(movie.Find("mvex"), fragments, formats, used);
    }

    public static string ReadKind(IsoBox handler) => handler.File.ReadText(handler.Body + HandlerSize - 4, 4);

    public static void ClearName(IsoBox? handler) => handler?.Clear(HandlerSize);

    /// <summary>Refuses a file whose data lies in other files, which it names by their paths.</summary>
    public static void CleanLocations(IsoBox? information)
    {
        information?.KeepOnly(["dref"]);
        foreach (var location in information?.Get("dref").ListChildren(ListHeaderSize) ?? [])
        {
            if (!new IsoFields(location).HasFlag(SelfContainedFlag))
            {
                throw new UncleanableFileException("it refers to other files");
            }

            location.Clear(IsoBox.VersionSize);
        }
    }

    private static TrackFormat CleanTrack(IsoBox track, bool isSound, UsedBytes used)
    {
        track.KeepOnly(["tkhd", "tref", "edts", "mdia"]);
        track.Find("edts")?.KeepOnly(["elst"]);
        // Only transparency needs a reference. Others name chapters or time codes, whose tracks are gone.
        var references = track.Find("tref");
        if (references?.ListChildren().Exists(box => box.Type is not ("auxl" or "prem")) == true) references.Erase();

        var media = track.Get("mdia");
        media.KeepOnly(["mdhd", "hdlr", "minf"]);
        ClearTimes(media.Get("mdhd"));
        ClearName(media.Get("hdlr"));

        var information = media.Get("minf");
        information.KeepOnly(["vmhd", "smhd", "hdlr", "dinf", "stbl"]);
        ClearName(information.Find("hdlr"));
        CleanLocations(information.Find("dinf"));

        var tables = information.Get("stbl");
        tables.KeepOnly(Tables);
        var entries = tables.Get("stsd").ListChildren(ListHeaderSize);
        var formats = entries.ConvertAll(entry => TrackFormat.Clean(entry, isSound));
        FileEdits.RequireIntact(formats.Count > 0);
        AddSamples(tables, formats[0], used);
        return formats[0];
    }

    /// <summary>Clears the times of creation and of change, and returns their size.</summary>
    private static int ClearTimes(IsoBox header)
    {
        var size = header.Version == 0 ? 8 : 16;
        header.Clear(IsoBox.VersionSize, size);
        return size;
    }

    /// <summary>
    /// Finds a track's samples (§8.7). They lie in chunks: one table gives each chunk's offset, one the number of
    /// samples in each run of chunks, and one each sample's size, unless all have the same.
    /// </summary>
    private static void AddSamples(IsoBox tables, TrackFormat format, UsedBytes used)
    {
        var offsetTable = tables.Find("co64") ?? tables.Get("stco");
        var offsets = new IsoFields(offsetTable);
        var sizes = new IsoFields(tables.Get("stsz"));
        var commonSize = sizes.Read(4);
        var samplesLeft = sizes.Read(4);
        foreach (var stated in CountSamples(tables.Get("stsc"), chunks: offsets.Read(4)))
        {
            var at = offsets.Read(offsetTable.Type == "co64" ? 8 : 4);
            var count = Math.Min(stated, samplesLeft);
            samplesLeft -= count;
            if (commonSize > 0 && format.Units is null)
            {
                used.AddSample(at, format.MeasureChunk(count, commonSize), format);
                continue;
            }

            for (; count > 0; count--)
            {
                var size = commonSize > 0 ? commonSize : sizes.Read(4);
                used.AddSample(at, size, format);
                at += size;
            }
        }
    }

    /// <summary>Yields the number of samples in each chunk. A run is its first chunk, that number, and a format.</summary>
    private static IEnumerable<long> CountSamples(IsoBox runs, long chunks)
    {
        const int RunSize = 12;
        var runsEnd = ListHeaderSize + (runs.ReadNumber(IsoBox.VersionSize, 4) * RunSize);
        long next = ListHeaderSize;
        var count = 0L;
        for (var chunk = 1L; chunk <= chunks; chunk++)
        {
            for (; next < runsEnd && runs.ReadNumber(next, 4) <= chunk; next += RunSize)
            {
                count = runs.ReadNumber(next + 4, 4);
            }

            yield return count;
        }
    }
}
