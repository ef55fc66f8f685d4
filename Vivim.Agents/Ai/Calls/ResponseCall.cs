using System.Runtime.InteropServices;
using System.Text.Json;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Exchanges;
using Vivim.Agents.Ai.Items;
using Vivim.Agents.Ai.Prices;
using Vivim.Agents.Ai.Prompts;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Calls;

/// <summary>
/// A request of <c>/v1/responses</c>. It may refer to what earlier responses of the same key have stored.
/// </summary>
public sealed class ResponseCall : GenerationCall
{
    /// <summary>Covers the tokens that frame an item.</summary>
    private const int PerItem = 64;

    /// <summary>More than any model's context holds. It bounds what a short list of references can grow into.</summary>
    private const int MaxReferencedBytes = 8 << 20;

    private readonly bool isStored;
    private readonly List<(ItemReference Reference, StoredItem Item)> referenced = [];
    private ItemReference? unknownReasoning;
    private Route? lastRoute;

    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public ResponseCall(ReadOnlyMemory<byte> body)
        : base(body, "input") => isStored = Json.ReadFields().Flag("store") ?? true;

    /// <summary>Looks up what the request refers to, and adds it to the request's size.</summary>
    /// <exception cref="CallRefusedException">
    /// INVALID_ARGUMENT: an item is unknown, or another key's. AI_LIMITED or DISK_FULL: the answer has no room.
    /// </exception>
    internal async Task LoadItems(ItemStore store, string owner, CancellationToken cancellation)
    {
        if (isStored) store.RequireRoom(owner);
        if (Survey.References.Count == 0) return;
        var found = await store.Find(
            Survey.References.Select(reference => reference.Id), MaxReferencedBytes, cancellation);
        long bytes = 0;
        foreach (var reference in Survey.References)
        {
            var item = found.GetValueOrDefault(reference.Id);
            if (item is null ? reference.Content == ItemContent.None : item.Owner != owner)
                throw RefuseUnknown(reference);
            if (item is null && reference.Content == ItemContent.Summary) unknownReasoning ??= reference;
            if (item is null || reference.Content == ItemContent.Whole) continue;
            bytes += item.Content.Length;
            if (bytes > MaxReferencedBytes) throw ItemStore.TooLarge(MaxReferencedBytes);
            Survey.Conversation.AddTokens(item.Tokens);
            Survey.Conversation.AddImages(item.Images);
            referenced.Add((reference, item));
        }
    }

    /// <summary>Lists what a later request may refer to.</summary>
    /// <param name="response">The answer of the route that was prepared last.</param>
    internal List<StoredItem> ListItems(JsonElement response, V1.AiCall call)
    {
        if (!isStored || lastRoute is not { } route) return [];
        var usage = call.Usage ?? new() { OutputTokens = call.ReservedTokens, ReasoningTokens = call.ReservedTokens };
        var heldBy = IsPassedThrough(route) ? call.ProviderKey : "";
        List<StoredItem> items = [];
        foreach (var item in response.Items("output"))
        {
            if (item.Text("id") is not { } id) continue;
            var content = JsonMarshal.GetRawUtf8Value(item).ToArray();
            var hidden = item.Text("type") == "reasoning" ? usage.ReasoningTokens : 0;
            items.Add(new(id, call.VirtualKey, heldBy, PerItem + content.Length + hidden, 0, content));
        }

        if (response.Text("id") is not { } responseId) return items;

        // The usage would be too low for a model that keeps more reasoning, or counts images differently.
        var conversation = Survey.Conversation;
        var tokens = conversation.CountText(route.Price.Tokenizer) + usage.OutputTokens + (PerItem * items.Count);
        return [.. items, new(responseId, call.VirtualKey, heldBy, tokens + TokenBound.PerMessage, conversation.Images, [])];
    }

    private protected override Exchange CreateExchange(Route route, ExchangeTarget target)
    {
        lastRoute = route;
        if (IsPassedThrough(route))
        {
            Survey.RefuseWebSearch();
            if (unknownReasoning is not null) throw RefuseUnknown(unknownReasoning);
            if (referenced.Find(one => one.Item.HeldBy != route.Key.Name).Reference is { } elsewhere)
            {
                throw FieldReader.Invalid($"{elsewhere.Path} is not stored with the provider key {route.Key.Name}: "
                    + "send the whole items, as clients do with store set to false");
            }

            return ResponsePassThrough.Create(Json, target, IsStream);
        }

        var stored = referenced.Select(one => one.Item).Where(item => item.Content.Length > 0).DistinctBy(item => item.Id)
            .ToDictionary(item => item.Id, item => JsonElement.Parse(item.Content));
        var prompt = new ResponsePromptReader(Json, target.Provider.Name, stored).Read();
        return TranslatedExchange.Create(prompt, target, new ResponseWriter(IsStream));
    }

    private static CallRefusedException RefuseUnknown(ItemReference reference) => FieldReader.Invalid(
        $"{reference.Path} names nothing that this key has stored: "
        + "send the whole items, as clients do with store set to false");

    private static bool IsPassedThrough(Route route) => route.Provider.Name == Provider.OpenAi;
}
