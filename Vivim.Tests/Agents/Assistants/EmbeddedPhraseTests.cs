using Vivim.Agents.Ai.Dialects;

namespace Vivim.Tests.Agents.Assistants;

public sealed class EmbeddedPhraseTests
{
    [Theory]
    [InlineData("Can you post hello to my friends?", "create_post hello friends")]
    [InlineData("please tell my friends that I am back", "create_post I am back friends")]
    [InlineData("Post to everybody: is it on?", "create_post is it on? public")]
    [InlineData("share \"off to Rome\" with my Book Club circle, please", "create_post off to Rome circle Book Club")]
    [InlineData("write a post saying hi", "create_post hi friends")]
    [InlineData("post I hate speaking in public", "create_post I hate speaking in public friends")]
    [InlineData("post I had fun with everyone", "create_post I had fun with everyone friends")]
    [InlineData("post to my friends good luck to everyone", "create_post good luck to everyone friends")]
    [InlineData("post: I made dinner for everyone", "create_post I made dinner for everyone friends")]
    [InlineData("post I can't say this publicly", "create_post I can't say this publicly friends")]
    [InlineData("post \"hello\" publicly", "create_post hello public")]
    [InlineData("post to circle Family I am ill", "")]
    [InlineData("post my feed is empty", "create_post my feed is empty friends")]
    [InlineData("Reply to Ben's last post with: me too", "reply_to_post me too Ben")]
    [InlineData("answer Ben Card: yes", "reply_to_post yes Ben Card")]
    [InlineData("add Ben as a friend", "send_friend_request Ben")]
    [InlineData("Could you send Ben a friend request saying hi?", "send_friend_request hi Ben")]
    [InlineData("follow @Ben", "follow Ben")]
    [InlineData("I'd like to stop following Ben.", "follow true Ben")]
    [InlineData("start a new group named Chess", "create_circle Chess private")]
    [InlineData("show my feed", "read_feed home")]
    [InlineData("what's on the public timeline?", "read_feed public")]
    [InlineData("What has Ben posted lately?", "read_feed Ben")]
    [InlineData("hey, catch me up", "read_notifications")]
    [InlineData("who is following me?", "read_graph followers")]
    [InlineData("Who do I follow", "read_graph following")]
    [InlineData("who are my friends?", "read_graph friends")]
    [InlineData("search for heron", "search heron")]
    [InlineData("find posts about bird feed", "search bird feed")]
    [InlineData("find people named Ben", "search Ben people")]
    [InlineData("who's Ben?", "show_person Ben")]
    [InlineData("Post office hours?", "")]
    [InlineData("do not post this", "")]
    [InlineData("my research is done", "")]
    public void An_everyday_phrase_finds_its_tool(string words, string expected)
    {
        var call = EmbeddedPhrases.Match(words);

        var values = call?.Arguments.Select(argument => $" {argument.Value}") ?? [];
        Assert.Equal(expected, $"{call?.Tool}{string.Concat(values)} {call?.Who}".Trim());
    }

    [Theory]
    [InlineData(" ")]
    [InlineData(" to circle")]
    [InlineData(" to my x")]
    public void The_longest_question_is_read_in_time(string piece) =>
        Assert.NotNull(EmbeddedPhrases.Match($"post a{string.Concat(Enumerable.Repeat(piece, 32_000 / piece.Length))}:"));

    [Theory]
    [InlineData("""{"people":[]}""", "I have found nobody.")]
    [InlineData("""{"posts":[{"authorName":"Ben","text":"a\n- b"}]}""", "Public posts:\n- Ben: a - b")]
    [InlineData("""{"posts":[{"author":"B","text":"x","warnings":["gore"]}]}""", "Public posts:\n- B: (behind a warning: gore)")]
    [InlineData("""{"people":[{"did":"B"}],"dropped":"1 of 2"}""", "People:\n- B\n\nThere are more.")]
    [InlineData("""{"height":3,"peers":[],"ok":true}""", "height: 3, peers: none, ok: yes")]
    [InlineData("the arguments must fit the tool's schema", "I could not work out from your words what that tool needs.")]
    public void A_result_becomes_words(string result, string expected) =>
        Assert.Equal(expected, EmbeddedProse.Describe(result));
}
