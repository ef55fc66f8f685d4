namespace Vivim.Protocol.Media;

/// <summary>
/// The ranges of an ISO base media file that its tracks and pictures use. A car's camera writes its positions between
/// the frames, where no table points, and an editor may leave a whole earlier header there.
/// </summary>
internal sealed class UsedBytes(FileEdits file)
{
    /// <summary>Four days of video at 60 frames a second.</summary>
    private const int MaxRanges = 20_000_000;

    private readonly List<(long Start, long End)> ranges = [];
    private int count;
    private long sampleBytes;

    public void Add(long start, long length)
    {
        file.RequireWithin(start, length);
        count++;
        FileEdits.RequireIntact(count <= MaxRanges);
        if (length == 0) return;
        if (ranges.Count > 0 && ranges[^1].End == start) ranges[^1] = (ranges[^1].Start, start + length);
        else ranges.Add((start, start + length));
    }

    /// <summary>Adds one or more samples of a track, and cleans them if they are a frame of H.264 or HEVC.</summary>
    public void AddSample(long start, long length, TrackFormat format)
    {
        Add(start, length);
        // Samples do not overlap, so this bounds the work on a file whose tables say that they do.
        sampleBytes += length;
        FileEdits.RequireIntact(sampleBytes <= file.Length);
        // MP4 calls Motion JPEG by the name of MPEG-4. Each of its frames is a file with metadata of its own.
        if (format.Codec == "mp4v" && file.ReadAtMost(start, 2) is [0xFF, 0xD8] or [0x89, (byte)'P'])
        {
            throw TrackFormat.RefuseCodec();
        }

        FileEdits.RequireIntact(format.Units?.TryClean(file, start, start + length) ?? true);
    }

    /// <summary>Overwrites all other bytes of the boxes that hold data. Every range must lie in one of them.</summary>
    public void EraseRest(IEnumerable<IsoBox> boxes)
    {
        ranges.Sort();
        var next = 0;
        foreach (var box in boxes.OrderBy(box => box.Start))
        {
            var at = box.Body;
            for (; next < ranges.Count && ranges[next].Start < box.End; next++)
            {
                var (start, end) = ranges[next];
                FileEdits.RequireIntact(start >= box.Body && end <= box.End);
                if (start > at) file.Overwrite(at, start);
                at = Math.Max(at, end);
            }

            file.Overwrite(at, box.End);
        }

        FileEdits.RequireIntact(next == ranges.Count);
    }
}
