using System.Globalization;

namespace Vivim.Gateway.Content;

/// <summary>The one range of bytes that a request asks for (RFC 9110 §14.1.2).</summary>
/// <param name="Length">0 if the range lies beyond the end of the file.</param>
internal readonly record struct ByteRange(long Offset, long Length)
{
    private const string Unit = "bytes=";

    /// <summary>
    /// Returns null if the answer is the whole file. The RFC allows that for several ranges and for an invalid one.
    /// </summary>
    /// <param name="entityTag">The file's tag, with its quotes.</param>
    public static ByteRange? Of(HttpRequest request, long size, string entityTag)
    {
        var header = request.Headers.Range.ToString();
        var isOfOtherFile = request.Headers.IfRange.Count > 0 && request.Headers.IfRange != entityTag;
        if (size == 0 || isOfOtherFile || !header.StartsWith(Unit, StringComparison.OrdinalIgnoreCase)) return null;
        if (header[Unit.Length..].Split('-', StringSplitOptions.TrimEntries) is not [var first, var last]) return null;
        if (!first.Concat(last).All(char.IsAsciiDigit) || first.Length + last.Length == 0) return null;

        if (first.Length == 0)
        {
            var suffix = Math.Min(size, ReadPosition(last));
            return new ByteRange(size - suffix, suffix);
        }

        var from = ReadPosition(first);
        var to = ReadPosition(last);
        if (to < from) return null;
        return from < size ? new ByteRange(from, Math.Min(to, size - 1) - from + 1) : new ByteRange(size, 0);
    }

    /// <summary>A missing position, and one too large for a number, lie beyond every file.</summary>
    private static long ReadPosition(string digits) =>
        long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var position) ? position : long.MaxValue;
}
