using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.V1;
using Vivim.Sync.Compaction;
using Vivim.Sync.Logs;
using Vivim.Tests.Protocol;

namespace Vivim.Tests.Sync;

/// <summary>The web app runs docs/spec/vectors/sync.json too, so both kinds of device plan the same checkpoints.</summary>
public sealed class CheckpointVectorTests
{
    private static readonly JsonNode Vectors =
        JsonNode.Parse(File.ReadAllText(Repository.PathOf("docs", "spec", "vectors", "sync.json")))!;

    [Fact]
    public void Each_round_refuses_and_keeps_what_the_file_says() => Assert.All(Vectors["cases"]!.AsArray(), one =>
    {
        var previous = new CheckpointSet([]);
        var held = Enumerable.Range(1, (int)one!["idleLogs"]!).Select(MakeIdle).ToList();
        foreach (var round in one["rounds"]!.AsArray())
        {
            var added = round!["added"]!.AsArray().Select(ToOperation).ToList();
            held = [.. held.Concat(added).OrderBy(operation => operation.Head.Clock).ThenBy(operation => operation.Head.Id)];

            var plan = CheckpointCore.Plan(previous, held, NameLog(1));

            Assert.Equal(ToIds(round["refused"]), added.Select(each => each.Head).Where(previous.Drops).Select(head => head.Id));
            Assert.Equal(ToIds(round["kept"]), plan.Kept.Select(head => head.Id));
            Assert.Equal($"{round["digest"]}", $"{Hash256.Of(plan.Message.ToByteArray())}");
            previous = new CheckpointSet([Carry(plan.Message, clock: 1_000_000)]);
            held.RemoveAll(operation => previous.Drops(operation.Head));
            Assert.Equal(plan.Kept, held.Select(operation => operation.Head));
            Assert.Equal(0, previous.CountMissing(plan.Kept));
        }
    });

    [Fact]
    public void Invalid_checkpoints_are_refused_with_their_fault() => Assert.All(Vectors["invalidAtClock100"]!.AsArray(), one =>
    {
        var checkpoint = SyncCheckpoint.Parser.ParseJson($"{one!["checkpoint"]}");
        var refusal = Assert.Throws<MalformedException>(() => Carry(checkpoint, clock: 100));
        Assert.Equal($"its checkpoint {one["error"]}", refusal.Message);
    });

    private static Operation Carry(SyncCheckpoint checkpoint, ulong clock)
    {
        var body = new OperationBody
        {
            Key = $"{Examples.Bob.KeyDid}",
            Salt = ByteString.CopyFrom(new byte[Operation.SaltSize]),
            Sequence = 1,
            Clock = clock,
            Document = Checkpoint.Document,
            KeyId = ByteString.CopyFrom(new byte[8]),
            Checkpoint = checkpoint,
        };
        return Operation.Decode(new SignedOperation { Body = body.ToByteString() });
    }

    private static string NameLog(int number) => $"{number:x32}";

    private static Hash256 ToId(string label) => Hash256.Of(Encoding.UTF8.GetBytes(label));

    private static List<Hash256> ToIds(JsonNode? labels) => [.. labels?.AsArray().Select(label => ToId($"{label}")) ?? []];

    private static HeldOperation MakeIdle(int n) => new(
        new OperationHead(ToId($"idle {n}"), NameLog(10_000 + n), Sequence: 1, (ulong)n, Bytes: 0),
        new Effect(("drafts", "idle", ""), IsRemoval: true, []));

    private static HeldOperation ToOperation(JsonNode? one) => new(
        new OperationHead(ToId($"{one!["id"]}"), NameLog((int)one["log"]!), (ulong)one["sequence"]!, (ulong)one["clock"]!, 0),
        one["entry"] is { } entry
            ? new Effect(("drafts", $"{entry}", ""), one["isRemoval"] is not null, ToIds(one["replaces"]))
            : null);
}
