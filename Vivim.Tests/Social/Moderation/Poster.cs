using Vivim.Client;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;

namespace Vivim.Tests.Social.Moderation;

/// <summary>A registered person who posts files, reports and appeals.</summary>
internal sealed class Poster(VivimClient client) : IDisposable
{
    public SigningKey Key { get; } = SigningKey.Generate();

    public Vivim.Client.Person Person => field ??= client.As(Key);

    public string Did => $"{Person.Did}";

    public ModerationClient Moderation => client.Moderation(Key);

    public static async Task<Poster> JoinAsync(VivimClient client)
    {
        var poster = new Poster(client);
        await poster.Person.RegisterAsync();
        return poster;
    }

    public async Task<Draft> DraftAsync(string text, params SampleFile[] files)
    {
        foreach (var file in files)
        {
            using var bytes = new MemoryStream(file.Bytes);
            await client.Content(Key).PutAsync(bytes);
        }

        return new Draft(text) { Attachments = [.. files.Select(file => new Attachment(file.Cid, new Caption("image/png", "")))] };
    }

    public async Task<string> PostAsync(string text, params SampleFile[] files) =>
        (await Person.PostAsync(await DraftAsync(text, files))).TransactionId;

    public void Dispose() => Key.Dispose();
}
