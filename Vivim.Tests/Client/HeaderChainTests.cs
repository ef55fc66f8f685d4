using Vivim.Client;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Proofs;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Client;

public sealed class HeaderChainTests : IDisposable
{
    private static readonly MinedChain Long = MinedChain.Fork(1_020, "miner", 0);

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-headers-");
    private MinedChain served = Long;
    private int downloaded;

    [Fact]
    public async Task A_second_run_starts_at_the_saved_checkpoint_unless_the_file_is_damaged()
    {
        Assert.Equal(Long.Head, await Open().ReachAsync(1_020, default));
        Assert.Equal(1_020, downloaded);

        Assert.Equal(Long.Head, await Open().ReachAsync(1_020, default));
        Assert.Equal(1_040, downloaded);

        var file = Assert.Single(folder.GetFiles()).FullName;
        var bytes = await File.ReadAllBytesAsync(file);
        bytes[70] ^= 1;
        await File.WriteAllBytesAsync(file, bytes);
        Assert.Equal(Long.Head, await Open().ReachAsync(1_020, default));
        Assert.Equal(2_060, downloaded);
    }

    [Fact]
    public async Task An_older_header_must_lead_to_a_verified_one()
    {
        var headers = Open();
        await headers.ReachAsync(10, default);
        Assert.Equal(Long.Blocks[4].Id, (await headers.ReachAsync(5, default)).BlockId);

        served = MinedChain.Fork(3, "other", 10);

        foreach (var height in (ulong[])[5, 12])
        {
            var refusal = await Assert.ThrowsAsync<ProofException>(() => headers.ReachAsync(height, default));
            Assert.Contains($"lacks block {Long.Blocks[9].Id} of height 10", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Headers_from_the_future_are_refused()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(Long.Blocks[4].Header.TimeMs).AddHours(-2));

        var refusal = await Assert.ThrowsAsync<ProofException>(() => Open(clock).ReachAsync(10, default));

        Assert.Equal("the header of height 6 is more than 2 hours ahead: check this device's clock", refusal.Message);
    }

    public void Dispose() => folder.Delete(recursive: true);

    private HeaderChain Open(TimeProvider? clock = null) => new(
        MinedChain.Rules, Read, new CheckpointFile(folder.FullName, MinedChain.Genesis.Hash), clock ?? TimeProvider.System);

    private IAsyncEnumerable<BlockHeader> Read(ulong from, ulong to, CancellationToken cancellation)
    {
        var blocks = served.Blocks[((int)from - 1)..(int)to];
        downloaded += blocks.Count;
        return blocks.Select(block => block.Header).ToAsyncEnumerable();
    }
}
