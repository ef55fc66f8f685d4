using System.Text.Json;

namespace Vivim.Tests.Ledger;

/// <summary>
/// Replays did:plc's published audit logs under our rules. Each of their keys stands for an Ed25519 key, and their times are block times.
/// We refuse empty and repeated rotation keys. So a tombstone names a key that never signs, and a repeated key counts once.
/// The six logs with badly encoded ECDSA signatures do not apply.
/// </summary>
public sealed class PlcLogTests
{
    [Fact]
    public void The_valid_logs_of_did_plc_replay_and_nullify_the_same_operations()
    {
        Need.SharedFolder();
        var files = Directory.GetFiles(SharedMaterial.PathOf("vectors/did-plc/valid"));
        Assert.Equal(10, files.Length);
        Assert.All(files, file =>
        {
            var (log, identity, outcomes) = Replay(file);
            Assert.All(outcomes, outcome => Assert.Equal("OK", outcome));
            Assert.Equal(log.Select(operation => operation.IsNullified), log.Select((_, i) => identity.Entry((uint)i)!.UndoneBy > 0));
        });
    }

    [Fact]
    public void The_invalid_logs_of_did_plc_are_refused_at_their_last_operation()
    {
        Need.SharedFolder();
        (string Name, string Reason)[] logs =
        [
            ("nullification_reused_key", "KEY_TOO_WEAK"), ("nullification_too_slow", "UNDO_TOO_LATE"),
            ("update_nullified", "PREVIOUS_UNKNOWN"), ("update_tombstoned", "SIGNER_NOT_AUTHORIZED"),
        ];
        Assert.All(logs, log =>
        {
            var outcomes = Replay(SharedMaterial.PathOf($"vectors/did-plc/invalid/log_invalid_{log.Name}.json")).Outcomes;
            Assert.Equal([.. Enumerable.Repeat("OK", outcomes.Count - 1), log.Reason], outcomes);
        });
    }

    private static (List<PlcOperation> Log, Identity Identity, List<string> Outcomes) Replay(string file)
    {
        var log = JsonElement.Parse(File.ReadAllText(file)).EnumerateArray().Select(e => new PlcOperation(e)).ToList();
        var chain = new TestChain(rulesVersion: 2);
        var identity = new Identity(chain, "signing 0", KeysOf(log[0]));
        var start = chain.NextTimeMs - log[0].TimeMs;
        var outcomes = new List<string>();
        foreach (var (number, operation) in log.Index().Skip(1))
        {
            var signer = log.SelectMany(any => any.RotationKeys).First(operation.IsSignedBy);
            var previous = (uint)log.FindIndex(earlier => earlier.Cid == operation.Previous);
            chain.NextTimeMs = start + operation.TimeMs;
            outcomes.Add(identity.Send(identity.Operate(signer, previous, $"signing {number}", KeysOf(operation))));
        }

        return (log, identity, outcomes);

        static string[] KeysOf(PlcOperation operation) => [.. operation.RotationKeys.Distinct().DefaultIfEmpty("nobody")];
    }
}
