// Testcontainers with this image instead of redis, as in an application's tests: dotnet run docker/drop-in/with-testcontainers.cs akkakv
#:package Testcontainers.Redis@4.17.0
#:package StackExchange.Redis@3.6.0
#:property ManagePackageVersionsCentrally=false
#:property PublishAot=false
using StackExchange.Redis;
using Testcontainers.Redis;

await using RedisContainer container = new RedisBuilder(args[0]).Build();
await container.StartAsync();
await using ConnectionMultiplexer redis = await ConnectionMultiplexer.ConnectAsync(container.GetConnectionString());
await redis.GetDatabase().StringSetAsync("greeting", "hello");
var script = await container.ExecScriptAsync("return redis.call('GET', 'greeting')");
Console.Write(script.Stdout + script.Stderr);
return script.Stdout.Trim() == "hello" ? 0 : 1;
