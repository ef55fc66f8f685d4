namespace Vivim.Protocol.Media;

/// <summary>How a track's samples are coded, as its sample entry says (ISO/IEC 14496-12 §8.5.2, and QuickTime).</summary>
/// <param name="Units">Set for H.264 and HEVC.</param>
/// <param name="PacketSamples">For a sound, the samples that share <paramref name="PacketBytes"/>.</param>
internal sealed record TrackFormat(string Codec, NalUnits? Units = null, long PacketSamples = 1, long PacketBytes = 1)
{
    private const int VendorAt = 12;
    private const int EncoderAt = 42;
    private const int EncoderSize = 32;
    private const int VideoEntrySize = 78;

    /// <summary>The size of a sound's entry in each of QuickTime's versions.</summary>
    private static readonly int[] SoundEntrySizes = [28, 44, 64];

    /// <summary>Another codec may need a box that is erased here, or its frames may be files with metadata.</summary>
    private static readonly string[] Codecs =
    [
        "avc1", "avc3", "hvc1", "hev1", "dvh1", "dvhe", "av01", "vp08", "vp09", "mp4v", "s263", "h263",
        "apch", "apcn", "apcs", "apco", "ap4h", "ap4x",
        "mp4a", "Opus", "fLaC", "alac", "apac", "ac-3", "ec-3", "samr", "sawb", ".mp3",
        "lpcm", "ipcm", "fpcm", "sowt", "twos", "in24", "in32", "fl32", "ulaw", "alaw", "ms\0\u0011",
    ];

    /// <summary>The decoders' settings, and the colours, shape, projection and channels.</summary>
    private static readonly string[] Needed =
    [
        "avcC", "hvcC", "lhvC", "av1C", "vpcC", "dvcC", "dvvC", "d263", "esds", "glbl",
        "colr", "gama", "mdcv", "clli", "amve", "SmDm", "CoLL",
        "pasp", "clap", "fiel", "st3d", "sv3d", "vexu", "ccst", "auxi",
        "dOps", "dfLa", "alac", "dapa", "dac3", "dec3", "damr", "wave", "chan", "chnl", "pcmC", "srat", "btrt",
    ];

    public static UncleanableFileException RefuseCodec() => new("it has a codec that is not supported");

    /// <summary>Erases an entry's vendor, its encoder and its unknown boxes, and returns what it says.</summary>
    public static TrackFormat Clean(IsoBox entry, bool isSound)
    {
        if (!Codecs.Contains(entry.Type)) throw RefuseCodec();
        entry.Clear(VendorAt, 4);
        if (isSound) return CleanSound(entry);

        entry.Clear(EncoderAt, EncoderSize);
        var settings = entry.KeepOnly(Needed, VideoEntrySize).Find(box => box.Type is "avcC" or "hvcC");
        var units = settings is null ? null : NalUnits.Read(entry.File, settings.Body, isHevc: settings.Type == "hvcC");
        return new TrackFormat(entry.Type, units);
    }

    /// <summary>Returns the bytes of some samples of one size. QuickTime states 1 for any uncompressed sound.</summary>
    public long MeasureChunk(long count, long size)
    {
        var packets = size == 1 ? (count + PacketSamples - 1) / PacketSamples : count;
        var packetBytes = size == 1 ? PacketBytes : size;
        FileEdits.RequireIntact(packetBytes > 0 && packets <= int.MaxValue);
        return packets * packetBytes;
    }

    private static TrackFormat CleanSound(IsoBox entry)
    {
        var version = entry.ReadNumber(8, 2);
        FileEdits.RequireIntact(version < SoundEntrySizes.Length);
        if (entry.KeepOnly(Needed, SoundEntrySizes[version]).Find(box => box.Type == "dfLa") is { } flac)
        {
            SoundMetadata.RequireBareFlacHeader(flac.End - flac.Body);
        }

        var bytesPerChannel = entry.Type is "ulaw" or "alaw" ? 1 : entry.ReadNumber(18, 2) / 8;
        var (samples, bytes) = version switch
        {
            0 => (1, entry.ReadNumber(16, 2) * bytesPerChannel),
            1 => (entry.ReadNumber(28, 4), entry.ReadNumber(36, 4)),
            _ => (entry.ReadNumber(60, 4), entry.ReadNumber(56, 4)),
        };
        return new TrackFormat(entry.Type, Units: null, Math.Max(samples, 1), bytes);
    }
}
