using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>A tool that a phrase asks for.</summary>
internal sealed record PhraseCall(string Tool, JsonObject Arguments)
{
    /// <summary>The name or the DID of the person whom the arguments still lack, if any.</summary>
    public string? Who { get; init; }

    /// <summary>A second tool to call, without arguments, if any.</summary>
    public string? Then { get; init; }
}

/// <summary>The English phrases that the embedded model knows (docs/spec/chat.md#the-embedded-model).</summary>
internal static partial class EmbeddedPhrases
{
    private const RegexOptions Options =
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.Singleline | RegexOptions.ExplicitCapture;

    private const int TimeoutMs = 2_000;

    /// <summary>The longest message of a chat. With the bounded repetitions below, it limits backtracking.</summary>
    private const int MaxLength = 32 << 10;

    /// <summary>The longest phrase that only reads. A longer text would have one of the keywords by chance.</summary>
    private const int MaxQuestionLength = 200;

    private const string Gap = @"\s{1,4}";
    private const string Who = @"@?(?<who>did:vivim:\w{53}|[^:\n]{1,100}?)";
    private const string End = @"(,? (please|thanks|thank you|for me))?[.!?]{0,3}$";
    private const string Saying = $"(:|,? (saying|that says|and say|with( the (message|text|note))?):?){Gap}";
    private const string Publish = "(post|publish|(write|make|create|send) a (new )?((?<public>public) )?post)";

    private const string Readers =
        "((?<friends>(all )?(my )?friends)|(?<public>everybody|everyone|the public|the world)"
        + @"|(the |my )?circle (?<circle>[^:\n]{1,100}?)|(the|my) (?<circle>[^:\s]{1,64}( [^:\s]{1,64})?) circle)";

    /// <summary>"With" names readers only after "share", or "post I had fun with everyone" would become public.</summary>
    private const string Audience = $"((to|(?(share)with|(?<loose>for))) {Readers}|(?<loose>(?<public>publicly)))";

    [GeneratedRegex(
        @"^((hi|hello|hey|ok|okay|now|please|just|let['’]s|help me|i( want| need| would like|['’]d like)( you)? to"
            + @"|(?<asks>(can|could|would|will) (you|i)))[,!]?\s+){0,5}",
        Options,
        TimeoutMs)]
    private static partial Regex Courtesy { get; }

    [GeneratedRegex(
        $"^(({Publish}|(?<share>share))( this)? {Audience}({Saying}| that )(?<text>.+)"
            + $"|{Publish} (to|for) (?<friends>(all )?(my )?friends),?{Gap}(?<text>.+)"
            + $"|(tell {Readers}|let {Readers} know)(:|,| that)?{Gap}(?<text>.+)"
            + $"|({Publish}|(?<share>share))((?<loose>{Saying})|{Gap})(?<text>.+?)(?<trailing>{Gap}){Audience}{End}"
            + $"|{Publish}(( this)?{Saying}|(?<bare>{Gap}))(?<text>.+))",
        Options,
        TimeoutMs)]
    private static partial Regex Post { get; }

    [GeneratedRegex($@"^(this )?(to|for|in) {Readers}\b", Options, TimeoutMs)]
    private static partial Regex LeadingReaders { get; }

    [GeneratedRegex(
        $"^(reply|respond|answer) ((?<text>[\"“].+[\"”]) to {Who}(['’]s( last| latest)? post)?{End}"
            + $"|(to )?((post )?(?<post>[0-9a-f]{{64}})|{Who}(['’]s( last| latest)? post)?)({Saying}| that )(?<text>.+))",
        Options,
        TimeoutMs)]
    private static partial Regex Reply { get; }

    [GeneratedRegex(
        $"^(((send )?(a )?friend request to|befriend|(be|become|make) friends with) {Who}|send {Who} a friend request"
            + $"|add {Who} (as (a |my )?friend|to my friends)|ask {Who} to be my friend|accept {Who}['’]s friend request)"
            + $"({Saying}(?<text>.+)|{End})",
        Options,
        TimeoutMs)]
    private static partial Regex Befriend { get; }

    [GeneratedRegex($"^(follow|start following|(?<stop>unfollow|stop following)) {Who}{End}", Options, TimeoutMs)]
    private static partial Regex Follow { get; }

    [GeneratedRegex(
        "^(create|make|start|set up|new) (me )?(an? )?(new )?((?<kind>public|private|invite)(-only)? )?(circle|group):?"
            + $"{Gap}((called|named|for){Gap})?(?<name>.+?){End}",
        Options,
        TimeoutMs)]
    private static partial Regex Circle { get; }

    [GeneratedRegex(
        $@"^((make|create|start|run|new) (a )?)?poll( asking)?:?{Gap}(?<question>[^?]+\?)(?<options>.*)",
        Options,
        TimeoutMs)]
    private static partial Regex Poll { get; }

    [GeneratedRegex(
        "^((search|look|find)( for)? (?<people>people|a person|somebody|someone|users?)( named| called)?"
            + "|((search|look|find|show)( for| me)?|(are there )?any) (posts?|anything) (about|on|with|for|mentioning)"
            + $"|what (are|do) people say(ing)? about|search( for)?:?|look for|find) (?<query>.+?){End}",
        Options,
        TimeoutMs)]
    private static partial Regex Search { get; }

    [GeneratedRegex(
        $"^(what (has|did|have) {Who} (post(ed)?|written|write)( lately| recently| today)?"
            + $"|((show|read|list|see|find)( me)? )?(posts (by|from|of) {Who}|({Who}['’]s|(?<who>my))( last| latest)? posts?)"
            + $"){End}",
        Options,
        TimeoutMs)]
    private static partial Regex PostsBy { get; }

    [GeneratedRegex(
        $"^((who is|who['’]s|tell me about|look up) {Who}|(show|open|see)( me)? {Who}['’]s profile){End}",
        Options,
        TimeoutMs)]
    private static partial Regex WhoIs { get; }

    [GeneratedRegex(
        @"\b((?<followers>my followers|followers do i|follow(s|ing|ed) me|^followers)|(?<following>i follow|i following)"
            + "|(?<notifications>notifications?|mentions|mentioned me|replies|replied|friend requests)"
            + "|(?<friends>(are|list|show|see)( me)? my friends|friends? list|friends do i|i friends with|^(my )?friends)"
            + "|(?<news>catch (me )?up|what(['’]?s| is) (new|up|happening|going on)|i miss(ed)?|any(thing)? news?)"
            + "|(?<profile>my profile|who am i)|(?<public>(public|global) (feed|timeline|posts))"
            + @"|(?<home>feed|timeline|(latest|recent|new|newest) posts))\b",
        Options,
        TimeoutMs)]
    private static partial Regex Topic { get; }

    [GeneratedRegex(
        @"^(hi|hello|hey|good (morning|afternoon|evening)|(?<thanks>thanks|thank you))( \w+){0,2}[.!]*$",
        Options,
        TimeoutMs)]
    private static partial Regex SmallTalk { get; }

    /// <summary>Returns the call that a user's words ask for, or null.</summary>
    public static PhraseCall? Match(string words)
    {
        if (words.Length > MaxLength) return null;
        var courtesy = Courtesy.Match(words);
        words = words[courtesy.Length..];
        if (MatchPoll(words) is { } poll) return poll;

        // The question mark of "Can you post hello?" is not part of the post.
        if (courtesy.Groups["asks"].Success) words = words.TrimEnd('?');
        return MatchPost(words) ?? MatchAct(words)
            ?? (words.Length <= MaxQuestionLength ? MatchRead(words) : null);
    }

    /// <summary>Returns the answer to a greeting or to thanks, or null.</summary>
    public static string? AnswerSmallTalk(string words) => SmallTalk.Match(words) switch
    {
        { Success: false } => null,
        var match when match.Groups["thanks"].Success => "You are welcome.",
        _ => "Hello! Try \"catch me up\" or \"post hello to my friends\", or ask for \"help\".",
    };

    private static PhraseCall? MatchPost(string words)
    {
        if (Post.Match(words) is not { Success: true, Groups: var post }) return null;

        // "Post office hours?" is a question.
        if (post["bare"].Success && words.EndsWith('?')) return null;

        // Nothing tells where the name ends in "post to circle Family I am ill".
        if (LeadingReaders.IsMatch(post["text"].Value)) return null;

        // "Post I made dinner for everyone" names no readers, unless quotation marks end the text.
        var text = post["text"];
        if (post["trailing"].Success && post["loose"].Success && post["public"].Success && Unquote(text) == text.Value)
        {
            return new("create_post", Create("content", words[text.Index..]).With("visibility", "friends"));
        }

        // An audience that is not understood must not become the public.
        var visibility = post["circle"].Success ? "circle"
            : post["public"].Success && !post["friends"].Success ? "public"
            : "friends";
        var arguments = new JsonObject { ["content"] = Unquote(post["text"]), ["visibility"] = visibility };
        return new("create_post", arguments.With("circle", Unquote(post["circle"])));
    }

    private static PhraseCall? MatchAct(string words)
    {
        if (Reply.Match(words) is { Success: true, Groups: var reply })
        {
            var arguments = Create("post", Unquote(reply["post"])?.ToLowerInvariant());
            return new("reply_to_post", arguments.With("content", Unquote(reply["text"]))) { Who = Unquote(reply["who"]) };
        }

        if (Befriend.Match(words) is { Success: true, Groups: var request })
        {
            return new("send_friend_request", Create("message", Unquote(request["text"]))) { Who = Unquote(request["who"]) };
        }

        if (Follow.Match(words) is { Success: true, Groups: var follow })
        {
            return new("follow", follow["stop"].Success ? Create("unfollow", true) : []) { Who = Unquote(follow["who"]) };
        }

        if (Circle.Match(words) is not { Success: true, Groups: var circle }) return null;
        var visibility = Unquote(circle["kind"])?.ToLowerInvariant() ?? "private";
        return new("create_circle", Create("name", Unquote(circle["name"])).With("visibility", visibility));
    }

    private static PhraseCall? MatchPoll(string words)
    {
        if (Poll.Match(words) is not { Success: true, Groups: var poll }) return null;
        var given = poll["options"].Value.TrimEnd('?', '.')
            .Split([",", ";", "\n", " or "], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var options = (given is [] ? ["Yes", "No"] : given).Select(option => JsonValue.Create(option));
        return new("show_poll", Create("question", poll["question"].Value).With("options", options.ToJsonArray()));
    }

    private static PhraseCall? MatchRead(string words)
    {
        if (PostsBy.Match(words) is { Success: true, Groups: var posts })
        {
            return new("read_feed", []) { Who = Unquote(posts["who"]) };
        }

        if (Search.Match(words) is { Success: true, Groups: var search })
        {
            var kind = search["people"].Success ? "people" : null;
            return new("search", Create("query", Unquote(search["query"])).With("kind", kind));
        }

        var topic = Topic.Match(words).Groups.Values.Skip(1).FirstOrDefault(group => group.Success)?.Name;
        return topic switch
        {
            "followers" or "following" or "friends" => new("read_graph", Create("relation", topic)),
            "home" or "public" => new("read_feed", Create("feed", topic)),
            "notifications" => new("read_notifications", []),
            "news" => new("read_notifications", []) { Then = "read_feed" },
            "profile" => new("read_profile", []),
            _ => Unquote(WhoIs.Match(words).Groups["who"]) is { } who ? new("show_person", []) { Who = who } : null,
        };
    }

    private static JsonObject Create(string name, JsonNode? value) => new JsonObject().With(name, value);

    private static string? Unquote(Group group) => !group.Success ? null
        : group.Value is ['"' or '“' or '\'', .. var inner, '"' or '”' or '\''] ? inner
        : group.Value;
}
