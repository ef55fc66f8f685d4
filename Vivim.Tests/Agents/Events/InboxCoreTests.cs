using Vivim.Agents.Events;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Transactions;

namespace Vivim.Tests.Agents.Events;

public sealed class InboxCoreTests
{
    private const string Page = """
        {"notifications":[
          {"actor":"did:ada","post":{"id":"aa11"},"cursor":"1:0"},
          {"actor":"did:ada","post":{"id":"bb22"},"cursor":"2:0"},
          {"actor":"did:ben","cursor":"3:0"}]}
        """;

    [Theory]
    [InlineData("""{"text":"@did:ada yes","reply_to":"BB22"}""", true, "2:0")]
    [InlineData("""{"text":"@did:ada yes to both"}""", true, "1:0 2:0")]
    [InlineData("""{"did":"did:ben"}""", false, "3:0")]
    [InlineData("""{"text":"a digest"}""", false, "")]
    [InlineData("""{"text":"a digest"}""", true, "1:0 2:0 3:0")]
    public void An_act_handles_what_it_names_and_a_task_without_an_answer_all(string act, bool hasEnded, string handled)
    {
        var transcript = CreateTranscript(new() { Standing = CallStanding.Proposed, Arguments = act });

        Assert.Equal(handled, string.Join(' ', InboxCore.SelectHandled(transcript, hasEnded)));
    }

    [Fact]
    public void A_malformed_call_answers_nothing()
    {
        var transcript = CreateTranscript(new() { Standing = CallStanding.Invalid, Arguments = """{"reply_to":"aa11" """ });

        Assert.Empty(InboxCore.SelectHandled(transcript, hasEnded: false));
    }

    [Fact]
    public void The_cursor_only_moves_forward_and_keeps_what_is_handled_beyond_it()
    {
        var inbox = new Inbox { Cursor = "2:0", Handled = { "9:0", "10:1" } };

        InboxCore.Advance(inbox, new EventCursor(9, 0));
        InboxCore.Advance(inbox, new EventCursor(3, 0));

        Assert.Equal(new Inbox { Cursor = "9:0", Handled = { "10:1" } }, inbox);
    }

    private static Transcript CreateTranscript(TranscriptCall act)
    {
        var read = new TranscriptCall { Tool = "read_notifications", Standing = CallStanding.Read, Result = Page };
        return new Transcript { Answers = { new TranscriptAnswer { Calls = { read, act } } } };
    }
}
