using System.Diagnostics;
using System.Security.Cryptography;
using Vivim.Faults.Peers;
using Vivim.Mls;

namespace Vivim.Benchmarks;

/// <summary>
/// Times creating and processing a commit with an update path and no proposals, in our MLS and in ts-mls.
/// Both have members in one group, and commit from sibling leaves, so they work on the same tree.
/// The times include encoding and decoding the PublicMessage, with the group already in memory.
/// </summary>
internal static class MlsCommitBenchmark
{
    private const string Node = "Vivim.Tests/scripts/interop/node_modules/.bin/node";
    private const int Members = 200;
    private const int Trials = 21;

    // ts-mls has leaves 1 and 198, and we have the others.
    private const int OurCommitter = 0;
    private const int OurReceiver = Members - 1;
    private const string TheirCommitter = "committer";
    private const string TheirReceiver = "receiver";

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(3);

    public static async Task<object> Run()
    {
        if (!File.Exists(Node))
        {
            throw new FileNotFoundException("run Vivim.Tests/scripts/interop/install.sh, and start in the repository's root", Node);
        }

        using var tsMls = new PeerProcess(Node, "Vivim.Tests/scripts/interop/mls.mjs");
        var ours = await CreateGroup(tsMls);
        var sparse = await Compare("sparse: one commit has added everyone", ours, tsMls);
        await FillTree(ours, tsMls);
        var full = await Compare("full: no parent above two members is blank", ours, tsMls);
        return new { members = Members, trials = Trials, trees = new[] { sparse, full } };
    }

    /// <returns>Our members that take part, by leaf: one of each pair of siblings.</returns>
    private static async Task<Dictionary<int, MlsGroup>> CreateGroup(PeerProcess tsMls)
    {
        var now = DateTimeOffset.UtcNow;
        var secrets = Enumerable.Range(0, Members)
            .Select(leaf => KeyPackageSecrets.Create(CreateIdentity(leaf), now, now.AddDays(1)))
            .ToList();
        var packages = secrets.ConvertAll(secret => secret.KeyPackage);
        packages[OurCommitter + 1] = await CreateTheirPackage(TheirCommitter);
        packages[OurReceiver - 1] = await CreateTheirPackage(TheirReceiver);

        var (creator, _, welcome) = MlsGroup.Create([1], CreateIdentity(OurCommitter)).Commit(packages[1..], []);
        await tsMls.Ask("join", new { name = TheirCommitter, welcome });
        await tsMls.Ask("join", new { name = TheirReceiver, welcome });
        var leaves = Enumerable.Range(1, (Members / 2) - 2).Select(pair => 2 * pair).Append(OurReceiver);
        return leaves.Select(leaf => MlsGroup.Join(welcome, [secrets[leaf]])!)
            .Append(creator)
            .ToDictionary(member => member.Self.LeafIndex);

        static LeafIdentity CreateIdentity(int leaf) =>
            new(BitConverter.GetBytes(leaf), RandomNumberGenerator.GetBytes(32));

        async Task<KeyPackage> CreateTheirPackage(string name) =>
            KeyPackage.Decode((await tsMls.Ask("createKeyPackage", new { name })).GetBytesFromBase64());
    }

    /// <summary>Lets one member of each pair of siblings commit.</summary>
    private static async Task FillTree(Dictionary<int, MlsGroup> ours, PeerProcess tsMls)
    {
        foreach (var committer in ours.Keys.ToList())
        {
            var (next, message, _) = ours[committer].Commit([], []);
            foreach (var leaf in ours.Keys.ToList())
            {
                ours[leaf] = leaf == committer ? next : ours[leaf].ProcessCommit(message).Next!;
            }

            if (committer is not (OurCommitter or OurReceiver)) ours.Remove(committer);
            await tsMls.Ask("receive", new { name = TheirCommitter, message });
            await tsMls.Ask("receive", new { name = TheirReceiver, message });
        }
    }

    private static async Task<object> Compare(string tree, Dictionary<int, MlsGroup> members, PeerProcess tsMls)
    {
        var ours = await Measure(() => Task.FromResult(TimeOurs(members[OurCommitter], members[OurReceiver])));
        var theirs = await Measure(() => TimeTheirs(tsMls));
        if (ours.Ciphertexts != theirs.Ciphertexts)
        {
            throw new InvalidOperationException("the two commits do not have the same shape");
        }

        return new
        {
            tree,
            ours,
            tsMls = theirs,
            createSpeedup = Math.Round(theirs.CreateMs / ours.CreateMs, 1),
            processSpeedup = Math.Round(theirs.ProcessMs / ours.ProcessMs, 1),
        };
    }

    private static async Task<Timing> Measure(Func<Task<Timing>> runTrial)
    {
        var start = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(start) < WarmUp) await runTrial();

        var trials = new List<Timing>();
        while (trials.Count < Trials) trials.Add(await runTrial());
        return trials[0] with { CreateMs = Median(trial => trial.CreateMs), ProcessMs = Median(trial => trial.ProcessMs) };

        double Median(Func<Timing, double> select) => Math.Round(trials.Select(select).Order().ElementAt(Trials / 2), 2);
    }

    private static Timing TimeOurs(MlsGroup committer, MlsGroup receiver)
    {
        var start = Stopwatch.GetTimestamp();
        var commit = committer.Commit([], []).Commit;
        var created = Stopwatch.GetTimestamp();
        receiver.ProcessCommit(commit);
        var processMs = Stopwatch.GetElapsedTime(created).TotalMilliseconds;
        return new Timing(Stopwatch.GetElapsedTime(start, created).TotalMilliseconds, processMs, CountCiphertexts(commit));
    }

    private static async Task<Timing> TimeTheirs(PeerProcess tsMls)
    {
        var result = await tsMls.Ask("timeCommit", new { name = TheirCommitter, receiver = TheirReceiver });
        return new Timing(
            result.GetProperty("createMs").GetDouble(),
            result.GetProperty("processMs").GetDouble(),
            CountCiphertexts(result.GetProperty("commit").GetBytesFromBase64()));
    }

    private static int CountCiphertexts(byte[] commit) =>
        ((Commit)PublicMessage.Decode(commit).Signed.Content.Body).Path!.Nodes.Sum(
            node => node.EncryptedPathSecrets.Length);

    /// <param name="Ciphertexts">The encrypted path secrets in the commit.</param>
    private sealed record Timing(double CreateMs, double ProcessMs, int Ciphertexts);
}
