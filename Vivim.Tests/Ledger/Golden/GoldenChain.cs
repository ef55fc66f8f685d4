using System.Text.Json;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Genesis;

namespace Vivim.Tests.Ledger.Golden;

/// <summary>What executing a block has made.</summary>
internal sealed record GoldenRoots(
    ulong Height, string BlockId, string StateRoot, string ReceiptRoot, string EventRoot, IReadOnlyList<string> Receipts);

/// <summary>A recorded block, as today's program executes it.</summary>
internal sealed record ReplayedBlock(Block Block, ExecutionResult Result, GoldenRoots Roots);

/// <summary>A chain's files in a folder of Vivim.Tests/fixtures.</summary>
internal sealed class GoldenChain(string name)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    private readonly string folder = Repository.PathOfFixture(name);

    private string GenesisPath => Path.Combine(folder, "genesis.json");

    private string RootsPath => Path.Combine(folder, "roots.json");

    /// <summary>Encodes each block as two lines: the block, and its certificate or seal.</summary>
    public static IEnumerable<string> Encode(IChainStore store)
    {
        for (var height = 1UL; store.Read(height) is { } record; height++)
        {
            yield return Convert.ToHexStringLower(record.Block);
            yield return Convert.ToHexStringLower(record.Certificate);
        }
    }

    public GenesisFile ReadGenesis() => GenesisFile.FromJson(File.ReadAllBytes(GenesisPath));

    public GoldenRoots[] ReadRoots() => JsonSerializer.Deserialize<GoldenRoots[]>(File.ReadAllText(RootsPath), Json)!;

    public IEnumerable<string> ReadLines() =>
        Directory.GetFiles(folder, "*.hex").Order(StringComparer.Ordinal).SelectMany(File.ReadLines);

    public IEnumerable<ReplayedBlock> Replay()
    {
        var verifier = new ChainVerifier(ReadGenesis());
        foreach (var pair in ReadLines().Select(Convert.FromHexString).Chunk(2))
        {
            var block = Block.FromBytes(pair[0]);
            var result = verifier.Add(block, seal: pair[1], compare: static _ => { });
            var roots = new GoldenRoots(
                block.Header.Height, $"{block.Id}", $"{verifier.StateRoot}", $"{result.ReceiptRoot}", $"{result.EventRoot}",
                [.. result.Receipts.Select(receipt => receipt.CodeName)]);
            yield return new ReplayedBlock(block, result, roots);
        }
    }

    public void Write(GenesisFile genesis, IChainStore store)
    {
        Directory.CreateDirectory(folder);
        File.WriteAllBytes(GenesisPath, genesis.ToJson());
        File.WriteAllLines(Path.Combine(folder, "blocks.hex"), Encode(store));
        File.WriteAllText(RootsPath, JsonSerializer.Serialize(Replay().Select(block => block.Roots), Json) + "\n");
    }
}
