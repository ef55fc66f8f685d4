namespace Vivim.Protocol.Media;

/// <summary>
/// Overwrites the user data within frames of H.264 and HEVC, where some cars and camcorders record their position.
/// A frame is a list of NAL units, each after its length (ISO/IEC 14496-15). Units of supplemental information (SEI)
/// hold messages, of which decoders need some, but never the "unregistered user data" (ITU H.264 §D.1).
/// </summary>
internal sealed record NalUnits(bool IsHevc, int LengthSize)
{
    private const int UserData = 5;
    private const byte Escape = 3;
    private const byte Filler = 0xFF;

    /// <param name="settings">The offset of the decoder's configuration record.</param>
    public static NalUnits Read(FileEdits file, long settings, bool isHevc) =>
        new(isHevc, (file.ReadByte(settings + (isHevc ? 21 : 4)) & 3) + 1);

    /// <summary>Returns false, and changes nothing, if the units' lengths do not add up to the frame.</summary>
    public bool TryClean(FileEdits file, long at, long end)
    {
        var supplements = new List<(long Start, long End)>();
        while (end - at >= LengthSize)
        {
            var start = at + LengthSize;
            at = start + file.ReadNumber(at, LengthSize);
            if (at > end) return false;
            if (at - start > 2 && IsSupplement(file.ReadByte(start))) supplements.Add((start + (IsHevc ? 2 : 1), at));
        }

        foreach (var unit in supplements)
        {
            file.Replace(unit.Start, unit.End, Blank(file.Read(unit.Start, unit.End - unit.Start)));
        }

        return true;
    }

    private bool IsSupplement(byte header) => IsHevc ? ((header >> 1) & 63) is 39 or 40 : (header & 31) == 6;

    /// <summary>
    /// Fills the user data among some messages. Each is a type, a size and a payload. An encoder puts an escape after two
    /// zeros, which sizes do not count. So each escape stays with its zeros, and only a byte below 4 may follow it.
    /// </summary>
    private static byte[] Blank(ReadOnlySpan<byte> messages)
    {
        var blanked = messages.ToArray();
        var at = 0;
        // The last byte ends the unit.
        while (at < messages.Length - 1)
        {
            var type = ReadCount(messages, ref at);
            for (var left = ReadCount(messages, ref at); left > 0 && at < messages.Length; at++)
            {
                if (IsEscape(messages, at)) continue;
                left--;
                if (type != UserData || IsEscape(messages, at + 1) || IsEscape(messages, at + 2)) continue;
                blanked[at] = IsEscape(messages, at - 1) ? (byte)1 : Filler;
            }
        }

        return blanked;
    }

    /// <summary>Reads a type or a size, which is the sum of its bytes up to the first one below 255.</summary>
    private static long ReadCount(ReadOnlySpan<byte> messages, ref int at)
    {
        var sum = 0L;
        while (at < messages.Length)
        {
            at++;
            if (IsEscape(messages, at - 1)) continue;
            sum += messages[at - 1];
            if (messages[at - 1] != byte.MaxValue) break;
        }

        return sum;
    }

    private static bool IsEscape(ReadOnlySpan<byte> bytes, int at) =>
        at >= 2 && at < bytes.Length && bytes[at] == Escape && bytes[at - 1] == 0 && bytes[at - 2] == 0;
}
