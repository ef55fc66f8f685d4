using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json.Nodes;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Mining;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Protocol.Mining;

public sealed class WorkRulesTests
{
    private static readonly WorkRules Hard =
        (MinedChain.Genesis with { Work = new WorkParameters { Target = $"{WorkTarget.FromWork(1 << 20)}" } }).GetWorkRules();

    [Fact]
    public void Retargeting_matches_the_public_vectors()
    {
        Need.SharedFolder();
        const long spacing = 600;
        var cases = 0;
        foreach (var file in Directory.GetFiles(SharedMaterial.PathOf("vectors/asert"), "run*"))
        {
            var lines = File.ReadAllLines(file);
            var anchor = lines.Where(line => line.StartsWith("##   anchor", StringComparison.Ordinal))
                .Select(line => line.Split(": ")[1])
                .ToList();
            foreach (var fields in lines.Where(line => line.Length > 0 && line[0] != '#').Select(line => line.Split(' ')))
            {
                var scheduled = spacing * (Parse(fields[1]) - Parse(anchor[0]) + 1);
                var delay = Parse(fields[2]) - Parse(anchor[1]) - scheduled;

                var target = Asert.Retarget(Expand(anchor[2]), delay, halfLife: 172_800, Expand("0x1d00ffff"));

                Assert.Equal(Convert.ToUInt32(fields[3], 16), Compact(target));
                cases++;
            }
        }

        Assert.Equal(14_000, cases);
    }

    [Theory]
    [InlineData(0, 1 << 20)]
    [InlineData(288_000, 1 << 19)]
    [InlineData(-288_000, 1 << 21)]
    [InlineData(1_000_000_000, 256)]
    public void A_half_life_of_delay_halves_the_work(long delayMs, int work)
    {
        var parent = Hard.Genesis with { Height = 1_000, EffectiveTimeMs = 1_000_000 + delayMs };

        Assert.InRange(WorkTarget.GetWork(Hard.GetTarget(parent)), work - 1, work);
    }

    [Fact]
    public void A_long_pause_counts_as_twenty_intervals()
    {
        var chain = new MinedChain { IntervalMs = 3_600_000 };

        chain.MineEmpty(2);

        Assert.Equal(40_000, chain.Head.EffectiveTimeMs);
    }

    [Theory]
    [InlineData("parent", "does not follow block")]
    [InlineData("height", "does not follow block")]
    [InlineData("chain", "is of the chain 'other'")]
    [InlineData("early", "is not later than its parent")]
    [InlineData("late", "has an impossible time")]
    [InlineData("target", "has a wrong target")]
    [InlineData("work", "lacks its work")]
    public void A_wrong_header_is_refused_with_its_fault(string fault, string expected)
    {
        var block = new MinedChain().Prepare();
        var header = fault switch
        {
            "parent" => block.Header with { Parent = Hash256.Zero },
            "height" => block.Header with { Height = 2 },
            "chain" => block.Header with { ChainId = "other" },
            "early" => block.Header with { TimeMs = TestChain.GenesisTime },
            "late" => block.Header with { TimeMs = long.MaxValue },
            "target" => block.Header with { Target = WorkTarget.ToBytes(WorkTarget.Max * 2) },
            _ => block.Header,
        };
        header = MinedChain.Solve(block with { Header = header }).Header;
        while (fault == "work" && header.Id <= header.Target) header = header with { Nonce = header.Nonce + 1 };

        Assert.False(MinedChain.Rules.TryExtend(MinedChain.Rules.Genesis, header, out _, out var problem));
        Assert.Contains(expected, problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_mined_block_keeps_its_bytes_and_ends_its_header_with_the_nonce()
    {
        var block = new MinedChain().Mine(new Person("ann").Register());
        var bytes = block.ToBytes();

        var read = Block.FromBytes(bytes);

        Assert.Equal(block.Header, read.Header);
        Assert.Null(read.BodyProblem());
        var length = 256 + TestChain.ChainId.Length;
        Assert.Equal(block.Id, Hash256.Of(bytes.AsSpan(0, length)));
        Assert.Equal(
            block.Header.Nonce, (ulong)new BigInteger(bytes.AsSpan(length - 8, 8), isUnsigned: true, isBigEndian: true));
    }

    [Theory]
    [InlineData("work.target", "\"00\"", "64 hexadecimal digits")]
    [InlineData("work.target", "\"ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff\"", "1 to 2^248")]
    [InlineData("work.intervalMs", "100", "250 to 600000")]
    [InlineData("work.halfLifeMs", "1000", "at least 16 times")]
    [InlineData("work.finalityDepth", "0", "1 to 200")]
    [InlineData("work.subsidy", "1000000001", "work.subsidy")]
    [InlineData("work", "null", "needs work")]
    [InlineData("engine", "\"bft\"", "work needs the engine")]
    [InlineData("votingPower", "\"reputation\"", "needs the votingPower 'proof-of-stake'")]
    public void A_wrong_genesis_is_refused_with_its_field(string path, string value, string expected)
    {
        var json = JsonNode.Parse(MinedChain.Genesis.ToJson())!;
        Assert.Equal(MinedChain.Genesis.Hash, Read(json).Hash);
        var names = path.Split('.');
        (names.Length == 1 ? json : json[names[0]]!)[names[^1]] = JsonNode.Parse(value);

        Assert.Contains(expected, Assert.Throws<InvalidDataException>(() => Read(json)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_genesis_hash_covers_the_work() => Assert.NotEqual(
        MinedChain.Genesis.Hash, (MinedChain.Genesis with { Work = MinedChain.Genesis.Work! with { Subsidy = 1 } }).Hash);

    private static GenesisFile Read(JsonNode json) => GenesisFile.FromJson(Encoding.UTF8.GetBytes(json.ToJsonString()));

    private static BigInteger Parse(string number) => BigInteger.Parse(number, CultureInfo.InvariantCulture);

    /// <summary>The vectors have Bitcoin's compact targets: a length in bytes, and the first three of them.</summary>
    private static BigInteger Expand(string compact)
    {
        var bits = Convert.ToUInt32(compact, 16);
        return new BigInteger(bits & 0x7fffff) << (8 * ((int)(bits >> 24) - 3));
    }

    private static uint Compact(BigInteger target)
    {
        var length = target.GetByteCount();
        return ((uint)length << 24) | (uint)(target >> (8 * (length - 3)));
    }
}
