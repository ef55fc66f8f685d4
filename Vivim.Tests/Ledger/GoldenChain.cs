using System.Text.Json;
using Vivim.Ledger;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;

namespace Vivim.Tests.Ledger;

/// <summary>What executing a block has made.</summary>
internal sealed record GoldenRoots(
    ulong Height, string BlockId, string StateRoot, string ReceiptRoot, string EventRoot, IReadOnlyList<string> Receipts);

/// <summary>A chain's files in a folder of tests/, beside the chain that today's program makes.</summary>
internal sealed class GoldenChain
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    private readonly string folder;

    /// <summary>Writes the files anew if <c>VIVIM_WRITE_GOLDEN</c> names this folder.</summary>
    public GoldenChain(string name, TestChain chain)
    {
        (folder, Made) = (Repository.PathOf("tests", name), [.. chain.Stored()]);
        if (Environment.GetEnvironmentVariable("VIVIM_WRITE_GOLDEN") == name) Write(chain.Genesis);
    }

    public IReadOnlyList<(Block Block, CommitCertificate Certificate)> Made { get; }

    private string GenesisPath => Path.Combine(folder, "genesis.json");

    private string RootsPath => Path.Combine(folder, "roots.json");

    public static GoldenRoots Execute(ChainVerifier verifier, (Block Block, CommitCertificate Certificate) next)
    {
        var result = verifier.Add(next.Block, next.Certificate);
        return new(
            next.Block.Header.Height, $"{next.Block.Id}", $"{verifier.StateRoot}", $"{result.ReceiptRoot}", $"{result.EventRoot}",
            [.. result.Receipts.Select(receipt => receipt.CodeName)]);
    }

    public GenesisFile ReadGenesis() => GenesisFile.FromJson(File.ReadAllBytes(GenesisPath));

    public GoldenRoots[] ReadRoots() => JsonSerializer.Deserialize<GoldenRoots[]>(File.ReadAllText(RootsPath), Json)!;

    public (Block Block, CommitCertificate Certificate) ReadBlock(ulong height)
    {
        var lines = File.ReadAllLines(PathOf(height));
        return (Block.FromBytes(Convert.FromHexString(lines[0])), CommitCertificate.FromBytes(Convert.FromHexString(lines[1])));
    }

    private void Write(GenesisFile genesis)
    {
        Directory.CreateDirectory(folder);
        File.WriteAllBytes(GenesisPath, genesis.ToJson());
        foreach (var (block, certificate) in Made)
        {
            File.WriteAllText(
                PathOf(block.Header.Height),
                $"{Convert.ToHexStringLower(block.ToBytes())}\n{Convert.ToHexStringLower(certificate.ToBytes())}\n");
        }

        var verifier = new ChainVerifier(genesis);
        File.WriteAllText(RootsPath, JsonSerializer.Serialize(Made.Select(next => Execute(verifier, next)), Json) + "\n");
    }

    private string PathOf(ulong height) => Path.Combine(folder, $"{height:D4}.hex");
}
