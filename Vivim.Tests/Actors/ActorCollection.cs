namespace Vivim.Tests.Actors;

/// <summary>Tests that start an actor system run one after another: a wait of theirs blocks a thread.</summary>
[CollectionDefinition(ActorTests.Collection)]
public sealed class ActorCollection;
