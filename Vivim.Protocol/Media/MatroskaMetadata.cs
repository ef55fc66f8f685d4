namespace Vivim.Protocol.Media;

/// <summary>
/// Erases the metadata of a Matroska or WebM file in place (RFC 9559): its tags, attachments, chapters, titles and dates,
/// and all tracks but those of pictures and sound.
/// </summary>
internal sealed class MatroskaMetadata
{
    private const long Segment = 0x18538067;
    private const long SeekHead = 0x114D9B74;
    private const long SeekId = 0x53AB;
    private const long Info = 0x1549A966;
    private const long MuxingApp = 0x4D80;
    private const long WritingApp = 0x5741;
    private const long Tracks = 0x1654AE6B;
    private const long TrackEntry = 0xAE;
    private const long TrackNumber = 0xD7;
    private const long CodecId = 0x86;
    private const long CodecPrivate = 0x63A2;
    private const long Cues = 0x1C53BB6B;
    private const long Cluster = 0x1F43B675;
    private const long Timestamp = 0xE7;
    private const long SimpleBlock = 0xA3;
    private const long BlockGroup = 0xA0;
    private const long Block = 0xA1;
    private const long Seek = 0x4DBB;
    private const long Checksum = 0xBF;
    private const int LacingFlags = 0x06;
    private const int MaxCodecBytes = 64;

    /// <summary>TimestampScale and Duration. The two programs' names are required, and become empty.</summary>
    private static readonly long[] InfoParts = [0x2AD7B1, 0x4489, MuxingApp, WritingApp];

    /// <summary>
    /// TrackUID, TrackType, the flags Enabled, Default and Lacing, DefaultDuration, Language, CodecDelay, SeekPreRoll,
    /// MaxBlockAdditionID, BlockAdditionMapping, Video, Audio and ContentEncodings.
    /// </summary>
    private static readonly long[] TrackParts =
    [
        TrackNumber, CodecId, CodecPrivate,
        0x73C5, 0x83, 0xB9, 0x88, 0x9C, 0x23E383, 0x22B59C, 0x56AA, 0x56BB, 0x55EE, 0x41E4, 0xE0, 0xE1, 0x6D80,
    ];

    /// <summary>BlockAdditions, which hold transparency, BlockDuration, ReferenceBlock and DiscardPadding.</summary>
    private static readonly long[] GroupParts = [Block, 0x75A1, 0x9B, 0xFB, 0x75A2];

    private static readonly string[] VideoCodecs =
        ["V_VP8", "V_VP9", "V_AV1", "V_MPEG4/ISO/AVC", "V_MPEGH/ISO/HEVC", "V_MPEG4/ISO/ASP", "V_MPEG2", "V_FFV1"];

    /// <summary>The tracks that stay, by their numbers.</summary>
    private readonly Dictionary<long, NalUnits?> tracks = [];

    private readonly FileEdits file;

    private MatroskaMetadata(FileEdits file) => this.file = file;

    public static void Remove(FileEdits file)
    {
        var segment = EbmlElement.Read(file, EbmlElement.Read(file, 0, file.Length).End, file.Length);
        FileEdits.RequireIntact(segment.Id == Segment);
        new MatroskaMetadata(file).CleanSegment(segment);
        file.Delete(segment.End, file.Length);
    }

    private static void KeepOnly(EbmlElement parent, long[] ids)
    {
        foreach (var child in parent.ListChildren())
        {
            if (!ids.Contains(child.Id)) child.Erase();
            else if (child.Id is MuxingApp or WritingApp) parent.File.Overwrite(child.Body, child.End);
        }
    }

    private static void CleanIndex(EbmlElement index)
    {
        foreach (var entry in index.ListChildren())
        {
            var target = entry.Id == Seek ? entry.Find(SeekId)?.ReadNumber() : null;
            if (target is not (SeekHead or Info or Tracks or Cues or Cluster)) entry.Erase();
        }
    }

    private void CleanSegment(EbmlElement segment)
    {
        // The list of tracks may follow their blocks.
        var list = segment.Find(Tracks);
        foreach (var track in list?.ListChildren() ?? [])
        {
            if (track.Id != TrackEntry || !TryKeepTrack(track)) track.Erase();
        }

        FileEdits.RequireIntact(tracks.Count > 0);
        foreach (var part in segment.ListChildren())
        {
            FileEdits.RequireIntact(!part.IsOpen || part.Id == Cluster);
            if (part.Id == Info) KeepOnly(part, InfoParts);
            else if (part.Id == SeekHead) CleanIndex(part);
            else if (part is { Id: Cluster, IsOpen: false }) CleanCluster(part);
            else if (part.Id is not (Cluster or Cues) && part != list) CleanClusterPart(part);
        }
    }

    private bool TryKeepTrack(EbmlElement track)
    {
        var number = track.Find(TrackNumber);
        var name = track.Find(CodecId);
        FileEdits.RequireIntact(number is not null && name is { Size: <= MaxCodecBytes });
        var codec = file.ReadText(name.Body, (int)name.Size).TrimEnd('\0');
        if (codec is not ['A' or 'V', '_', ..]) return false;
        if (codec[0] == 'V' && !VideoCodecs.Contains(codec)) throw TrackFormat.RefuseCodec();

        KeepOnly(track, TrackParts);
        tracks[number.ReadNumber()] = track.Find(CodecPrivate) is { } settings ? CleanSettings(codec, settings) : null;
        return true;
    }

    private NalUnits? CleanSettings(string codec, EbmlElement settings)
    {
        if (codec == "A_FLAC") SoundMetadata.RequireBareFlacHeader(settings.Size);
        if (codec == "A_VORBIS") OggMetadata.EraseVorbisComments(file, settings.Body, settings.End);
        return codec is "V_MPEG4/ISO/AVC" or "V_MPEGH/ISO/HEVC"
            ? NalUnits.Read(file, settings.Body, isHevc: codec == "V_MPEGH/ISO/HEVC")
            : null;
    }

    private void CleanCluster(EbmlElement cluster)
    {
        var parts = cluster.ListChildren();
        // A checksum must go, since the blocks may change. Players expect the timestamp first, so it takes that place.
        if (parts.Take(2).ToList() is [{ Id: Checksum } checksum, { Id: Timestamp } time])
        {
            var gap = EbmlElement.CreateVoid(time.Start - checksum.Start);
            file.Overwrite(checksum.Start, time.End, [.. file.Read(time.Start, time.End - time.Start), .. gap]);
            parts = parts.Skip(2);
        }

        foreach (var part in parts) CleanClusterPart(part);
    }

    private void CleanClusterPart(EbmlElement part)
    {
        if (part.Id == Timestamp) return;
        var block = part.Id switch
        {
            SimpleBlock => part,
            BlockGroup => part.Find(Block),
            _ => null,
        };
        if (block is null || !tracks.TryGetValue(EbmlElement.ReadVariableNumber(file, block.Body), out var units))
        {
            part.Erase();
            return;
        }

        if (part.Id == BlockGroup) KeepOnly(part, GroupParts);
        // The track's number, a time of two bytes and the flags precede the frame.
        var frame = block.Body + EbmlElement.MeasureNumber(file, block.Body) + 3;
        // Browsers record H.264 with start codes in place of lengths. Such a frame stays as it is.
        if (units is not null && (file.ReadByte(frame - 1) & LacingFlags) == 0) units.TryClean(file, frame, block.End);
    }
}
