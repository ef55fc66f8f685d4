using Google.Protobuf;
using Vivim.Agents.Decisions;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Persistence;

public sealed class PrivateTaskTests
{
    private readonly Decision whole = new()
    {
        Agent = "clerk",
        Task = new AgentTask { IsPrivate = true },
        Salt = ByteString.CopyFrom(new byte[PrivacyCore.SaltSize]),
        Call = new ToolCall { Tool = "order", Arguments = """{"what":"pelican"}""" },
        Undo = new ToolCall { Tool = "cancel", Arguments = """{"what":"pelican"}""" },
        State = DecisionState.Done,
        Target = "pelican",
        Reason = "pelican",
        Note = "pelican",
        Result = "pelican",
    };

    [Fact]
    public void The_logged_form_has_no_text_and_the_same_digest()
    {
        var logged = whole.Conceal();

        Assert.DoesNotContain("pelican", $"{logged}", StringComparison.Ordinal);
        Assert.Equal(whole.ComputeDigest(), logged.ComputeDigest());
        Assert.Equal(logged, logged.Conceal());
        Assert.Equal(whole, logged.Reveal(whole));
    }

    [Fact]
    public void Kept_arguments_that_differ_from_the_logged_hash_do_not_count() =>
        Assert.True(whole.Conceal().Reveal(new Decision(whole) { Call = new ToolCall { Arguments = "{}" } }).IsConcealed());
}
