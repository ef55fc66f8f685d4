using Microsoft.AspNetCore.Http;
using Vivim.Gateway.Content;

namespace Vivim.Tests.Gateway.Content;

public sealed class ByteRangeTests
{
    [Theory]
    [InlineData("bytes=0-", null, "0+10")]
    [InlineData("bytes=0-9", "\"tag\"", "0+10")]
    [InlineData("Bytes=2-3", null, "2+2")]
    [InlineData("bytes=-3", null, "7+3")]
    [InlineData("bytes=-30", null, "0+10")]
    [InlineData("bytes=4-99999999999999999999", null, "4+6")]
    [InlineData("bytes=10-", null, "10+0")]
    [InlineData("bytes=-0", null, "10+0")]
    [InlineData("bytes=0-1,4-5", null, "whole")]
    [InlineData("bytes=3-2", null, "whole")]
    [InlineData("bytes=-", null, "whole")]
    [InlineData("bytes=0-1", "\"other\"", "whole")]
    public void A_single_range_of_ten_bytes_is_read_as_the_RFC_says(string range, string? ifRange, string expected)
    {
        var request = new DefaultHttpContext().Request;
        request.Headers.Range = range;
        request.Headers.IfRange = ifRange;

        Assert.Equal(
            expected, ByteRange.Of(request, 10, "\"tag\"") is var (offset, length) ? $"{offset}+{length}" : "whole");
    }
}
