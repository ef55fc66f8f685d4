namespace Vivim.Protocol.Media;

/// <summary>Cleans the fragments in which browsers and live recorders write a movie (ISO/IEC 14496-12 §8.8).</summary>
internal static class MovieFragments
{
    // The flags of a track fragment's header.
    private const int HasBaseOffset = 0x1;
    private const int HasFormat = 0x2;
    private const int HasDefaultDuration = 0x8;
    private const int HasDefaultSize = 0x10;
    private const int IsBasedOnFragment = 0x20000;

    // The flags of a run of samples.
    private const int HasOffset = 0x1;
    private const int HasFirstFlags = 0x4;
    private const int HasDurations = 0x100;
    private const int HasSizes = 0x200;
    private const int HasFlags = 0x400;
    private const int HasTimeOffsets = 0x800;

    /// <param name="defaults">The box <c>mvex</c>.</param>
    /// <param name="formats">Those of the tracks that stay, by their ids.</param>
    public static void Clean(
        IsoBox? defaults, List<IsoBox> fragments, Dictionary<long, TrackFormat> formats, UsedBytes used)
    {
        var sizes = new Dictionary<long, long>();
        foreach (var track in defaults?.KeepOnly(["mehd", "trex"]).Where(box => box.Type == "trex") ?? [])
        {
            var id = track.ReadNumber(IsoBox.VersionSize, 4);
            sizes[id] = track.ReadNumber(IsoBox.VersionSize + 12, 4);
            if (!formats.ContainsKey(id)) track.Erase();
        }

        foreach (var fragment in fragments)
        {
            // A track that states no offset begins where the previous one ends, which an erased one no longer tells.
            long? previousEnd = fragment.Start;
            foreach (var track in fragment.KeepOnly(["mfhd", "traf"]).Where(box => box.Type == "traf"))
            {
                var header = new IsoFields(track.Get("tfhd"));
                var id = header.Read(4);
                if (!formats.TryGetValue(id, out var format))
                {
                    track.Erase();
                    previousEnd = null;
                    continue;
                }

                var origin = header.ReadIf(HasBaseOffset, 8)
                    ?? (header.HasFlag(IsBasedOnFragment) ? fragment.Start : previousEnd);
                FileEdits.RequireIntact(origin is not null);
                header.ReadIf(HasFormat, 4);
                header.ReadIf(HasDefaultDuration, 4);
                var size = header.ReadIf(HasDefaultSize, 4) ?? sizes.GetValueOrDefault(id);
                previousEnd = AddRuns(track, origin.Value, size, format, used);
            }
        }
    }

    /// <returns>Where the last run ends.</returns>
    private static long AddRuns(IsoBox track, long origin, long defaultSize, TrackFormat format, UsedBytes used)
    {
        var at = origin;
        var parts = track.KeepOnly(["tfhd", "tfdt", "trun", "sdtp", "sgpd", "sbgp"]);
        foreach (var box in parts.Where(box => box.Type == "trun"))
        {
            var run = new IsoFields(box);
            var count = run.Read(4);
            if (run.ReadIf(HasOffset, 4) is { } offset) at = origin + (int)offset;
            run.ReadIf(HasFirstFlags, 4);
            for (; count > 0; count--)
            {
                run.ReadIf(HasDurations, 4);
                var size = run.ReadIf(HasSizes, 4) ?? defaultSize;
                run.ReadIf(HasFlags, 4);
                run.ReadIf(HasTimeOffsets, 4);
                used.AddSample(at, size, format);
                at += size;
            }
        }

        return at;
    }
}
