using Vivim.Actors.Remoting;

namespace Vivim.Tests.Actors.Remoting;

/// <summary>To check a chain of 95 certificates takes half a second of the processor: a stranger is not read that far.</summary>
public sealed class HandshakeStreamTests
{
    [Fact]
    public async Task Only_so_much_is_read_until_the_other_side_is_known_and_everything_afterwards()
    {
        var sent = new byte[5_000];
        Random.Shared.NextBytes(sent);
        await using var stream = new HandshakeStream(new MemoryStream(sent), 1_000);
        var read = new byte[4_000];
        await stream.ReadExactlyAsync(read.AsMemory(0, 1_000));
        Assert.Contains(
            "without showing a certificate",
            (await Assert.ThrowsAsync<IOException>(() => stream.ReadAsync(new byte[1]).AsTask())).Message,
            StringComparison.Ordinal);
        stream.EndLimit();
        await stream.ReadExactlyAsync(read.AsMemory(0, 3_999));
        Assert.Equal(sent[1_001..], read[..3_999]);
    }
}
