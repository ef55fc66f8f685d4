using Vivim.Agents.Moderation.Waves;
using Vivim.Protocol;
using Vivim.Protocol.Keys;

namespace Vivim.Tests.Agents.Moderation;

public sealed class WaveCoreTests
{
    private const string Phishing = "Your account needs verifying, go to http://verify.example/login";

    private static readonly WaveCore Core = new(MinCopies: 3, MinBurst: 3);

    [Theory]
    [InlineData(Phishing, "YOUR account needs verifying, go to http://verify.example/login?u=7 #4821", true)]
    [InlineData(Phishing, "Scam, beware: " + Phishing, false)]
    [InlineData(
        "Ваш счёт заблокирован, срочно позвоните нам по этому номеру, Анна",
        "Ваш счёт заблокирован, срочно позвоните нам по этому номеру, Олег",
        true)]
    [InlineData("Konto gesperrt: verify.example/login", "Konto gesperrt: verify.example/x", true)]
    [InlineData("Gewinn abholen https://win.example/abc", "Gewinn abholen https://win.example/xyz", true)]
    [InlineData("ありがとうございます", "ありがとうございます", false)]
    [InlineData("Happy birthday to you, Anna!", "Happy birthday to you, Anna!", false)]
    [InlineData("see https://video.example/watch?v=cats", "see https://video.example/watch?v=dogs", false)]
    public void A_copy_shares_most_words_and_is_no_greeting(string first, string second, bool isCopy)
    {
        var wave = Core.FindCopies(Sketch(3, second), [Sketch(1, first), Sketch(2, first)]);

        Assert.Equal(isCopy ? "3 near-copies within an hour, by 3 accounts" : null, wave?.Reason);
    }

    [Fact]
    public void A_burst_addresses_many_people_or_has_twice_as_many_posts_within_ten_minutes()
    {
        var replies = Enumerable.Range(2, 3).Select(other => Sketch(1, "hi") with { Addressed = [Person(other)] }).ToList();
        var post = Sketch(1, "hi");

        Assert.Equal(2, Core.FindBurst(replies[2], replies[..2])?.Earlier.Count);
        Assert.Null(Core.FindBurst(replies[2] with { TimeMs = 600_001 }, replies[..2]));
        Assert.Null(Core.FindBurst(post, Enumerable.Repeat(post, 4)));
        Assert.NotNull(Core.FindBurst(post, Enumerable.Repeat(post, 5)));
        Assert.Null(Core.FindBurst(post, Enumerable.Repeat(post with { IsContinuation = true }, 50)));
    }

    private static Did Person(int number) => Did.OfRegistration([(byte)number]);

    private static PostSketch Sketch(int author, string text) =>
        new(default(Hash256), default, TimeMs: 0, Person(author), [], new TextSketch(text));
}
